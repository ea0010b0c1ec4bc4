import { expect, it } from 'vitest';
import type { IrModule } from '../../../../src/analysis/ir/instructions.ts';
import { lowerModule } from '../../../../src/analysis/ir/lower.ts';
import { printFunction, printModule } from '../../../../src/analysis/ir/print.ts';
import { sourceOf } from '../../../harness/source-of.ts';

const lowered = (text: string): IrModule =>
  lowerModule({ file: 'text.ts', text, ast: sourceOf(text, 'text.ts').ast });

/**
 * The IR of the functions of a text, without its top level. Update the snapshots with
 * `npx vitest run tests/unit/analysis/ir -u`.
 */
function irOf(text: string): string {
  const module = lowered(text);
  return module.functions
    .filter((fn) => fn !== module.main)
    .map((fn) => printFunction(fn, module))
    .join('\n');
}

it('a module is its top level and then its functions', () => {
  expect(printModule(lowered("import { a } from 'p';\nexport const f = () => a;"))).toMatchInlineSnapshot(`
    "@0 module(), line 1
      b0:
         1  write this %0
         1  %4 = object
         1  %5 = object "exports", %4
         1  write exports %4
         1  write module %5
         2  %9 = closure @1
         2  write f %9
         1  return %5

    @1 arrow "f"(), line 2
      b0:
         2  %3 = import ["p","a"]
         2  return %3"
  `);
});

it('a call in a try block has the catch block as its handler', () => {
  expect(irOf('async function f(tx) {\ntry { await tx.commit(); }\ncatch (e) { throw e; } }'))
    .toMatchInlineSnapshot(`
      "@1 async function "f"(%5), line 1
        b0:
           1  %3 = write this %0
           1  %4 = write tx %5
              jump b1
        b1 (on throw b4):
           2  %6 = read tx %4
           2  %7 = call "commit", %6
              jump b2
        b2 (on throw b4):
           2  %8 = await %7
              jump b3
        b3 (on throw b4):
              jump b6
        b4:
           3  %8 = catch %2
           3  %9 = write e %8
           3  %7 = read e %9
           3  throw %7
        b6:
           1  return undefined"
    `);
});

it('a return, an exception and the normal end share one finally block', () => {
  expect(irOf('function f(a) { try { if (a) return 1; } finally { a(); } }')).toMatchInlineSnapshot(`
    "@1 function "f"(%5), line 1
      b0:
         1  %3 = write this %0
         1  %4 = write a %5
            jump b1
      b1 (on throw b6):
         1  %8 = read a %4
         1  branch %8, b2, b4
      b2 (on throw b6):
         1  %7 = move 1
         1  %6 = token 0
            jump b8
      b4 (on throw b6):
         1  %7 = move undefined
         1  %6 = token 1
            jump b8
      b6:
         1  %8 = catch finally %2
         1  %7 = move %8
         1  %6 = token 2
            jump b8
      b8:
         1  %9 = read a %4
         1  %10 = call %9, undefined
            jump b9
      b9:
            resume %6, b11, b13, b15
      b11:
         1  return %7
      b13:
            jump b17
      b15:
         1  throw %7
      b17:
         1  return undefined"
  `);
});

it('only the back edge of a loop leads to an earlier block', () => {
  expect(irOf('function f() { for (let i = 0; i < 3; i++) if (g()) break; }')).toMatchInlineSnapshot(`
    "@1 function "f"(), line 1
      b0:
         1  %3 = write this %0
         1  %4 = write i 0
            jump b1
      b1 loop:
         1  %5 = read i %4
         1  %6 = prim < %5, 3
         1  branch %6, b2, b8
      b2:
         1  %7 = global g
         1  %8 = call %7, undefined
            jump b3
      b3:
         1  branch %8, b4, b6
      b4:
            jump b8
      b6:
            jump b7
      b7:
         1  %8 = read i %4
         1  %7 = step + %8, 1
         1  %4 = write i %7
         1  repeat b1
      b8:
         1  return undefined"
  `);
});

it('for-of takes its elements from an iterator', () => {
  expect(irOf('function f(...all) { for (const one of all) g(...one); }')).toMatchInlineSnapshot(`
    "@1 function "f"(), line 1
      b0:
         1  %3 = write this %0
         1  %4 = write all %1
         1  %5 = read all %4
         1  %6 = iterate %5
            jump b1
      b1 loop:
         1  %7 = next %6, b2, b5
      b2:
         1  %8 = write one %7
         1  %9 = global g
         1  %10 = read one %8
         1  %11 = call %9, undefined, %10
            jump b3
      b3:
            jump b4
      b4:
         1  repeat b1
      b5:
         1  return undefined"
  `);
});

it('a condition with && and ! becomes branches', () => {
  expect(irOf('function f(a, b) { if (a && !b) return 1; }')).toMatchInlineSnapshot(`
    "@1 function "f"(%6, %7), line 1
      b0:
         1  %3 = write this %0
         1  %4 = write a %6
         1  %5 = write b %7
         1  %8 = read a %4
         1  branch %8, b1, b4
      b1:
         1  %9 = read b %5
         1  branch %9, b4, b2
      b2:
         1  return 1
      b4:
         1  return undefined"
  `);
});

it('an optional chain branches around the rest of the chain', () => {
  expect(irOf('const f = (e) => e?.cause.code;')).toMatchInlineSnapshot(`
    "@1 arrow "f"(%4), line 1
      b0:
         1  %3 = write e %4
         1  %5 = move undefined
         1  %6 = read e %3
         1  %7 = prim missing %6
         1  branch %7, b2, b1
      b1:
         1  %8 = load %6, "cause"
         1  %9 = load %8, "code"
         1  %5 = move %9
            jump b2
      b2:
         1  return %5"
  `);
});

it('a pattern becomes loads, and its default a branch', () => {
  expect(irOf('function f({ a = 1 }) { return a; }')).toMatchInlineSnapshot(`
    "@1 function "f"(%5), line 1
      b0:
         1  %3 = write this %0
         1  %6 = load %5, "a"
         1  %7 = move %6
         1  %8 = prim absent %7
         1  branch %8, b1, b2
      b1:
         1  %7 = move 1
            jump b2
      b2:
         1  %4 = write a %7
         1  %8 = read a %4
         1  return %8"
  `);
});

it('an inner function reads and writes the variable that it captures', () => {
  expect(irOf('function f() { let n; return () => { n = [n]; }; }')).toMatchInlineSnapshot(`
    "@1 function "f"(), line 1
      b0:
         1  %3 = write this %0
         1  write n undefined
         1  %5 = closure @2
         1  return %5
    @2 arrow(), line 1
      b0:
         1  %3 = read ^n
         1  %4 = list %3
         1  write ^n %4
         1  return undefined"
  `);
});

it('a field is initialised in the constructor, after the base class', () => {
  expect(irOf('class A extends B { #n = 1n; constructor() { super(); } }')).toMatchInlineSnapshot(`
    "@1 constructor "A"(), line 1
      b0:
         1  %3 = write this %0
         1  %4 = read ^super
         1  %5 = read this %3
         1  %6 = call super %4, %5
            jump b1
      b1:
         1  %7 = read this %3
         1  store %7, "#n", 1
         1  return undefined"
  `);
});

it('text from the source cannot break a line', () => {
  expect(irOf("const f = (o) => ({ 'a\\nb': o['\\u001b'], ...o });")).toMatchInlineSnapshot(`
    "@1 arrow "f"(%4), line 1
      b0:
         1  %3 = write o %4
         1  %5 = read o %3
         1  %6 = load %5, "\\u001b"
         1  %7 = read o %3
         1  %8 = object "a\\nb", %6, %7
         1  return %8"
  `);
});
