/*
 * Recognises an expression that makes a producer which no other code has: `new KafkaProducer(settings)` or
 * `createProducer(settings)`, from a package. The project's own class or factory may wrap a shared producer.
 */
import { dirname } from 'node:path';
import { foldersUpTo } from '../../analysis/project/file-system.js';
import { dependenciesIn, splitSpecifier } from '../../analysis/project/resolution/manifest.js';
import { installedFolderOf, isOwnPath } from '../../analysis/project/resolution/packages.js';
import { resolveSpecifier } from '../../analysis/project/resolution/resolver.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { importedFrom } from '../../support/syntax/imported-from.js';
import { isFunction } from '../../support/syntax/node-kinds.js';
import { staticName } from '../../support/syntax/static-name.js';
import { unwrapped, wrapped } from '../../support/syntax/unwrapped.js';
import { isCalled, isMutated } from '../../support/syntax/usage.js';
import {
  globalPathOf,
  initialiserOf,
  isDeclaredAsExport,
  isReassigned,
  resolved,
  usesOf,
  variableOf,
} from '../../support/syntax/variables.js';
import type { FixContext, Source } from '../candidate.js';
import { mayOccurInOtherFile } from '../preconditions/unindexed-importers.js';
import type { FileLocation } from '../target.js';
import { isFactory } from './factories.js';
import { baseOf } from './references.js';

export function isCreation(context: FixContext, expression: TSESTree.Node): boolean {
  const { sourceCode, location } = context;
  const node = unwrapped(expression.type === T.AwaitExpression ? expression.argument : expression);
  if (node.type !== T.NewExpression && node.type !== T.CallExpression) return false;

  const specifier = importedFrom(sourceCode, node.callee);
  if (specifier === undefined || !isDependency(specifier, location)) return false;
  if (!isOfPackage(context, baseOf(node.callee)) || mayBeSharedByPackage(specifier, location)) return false;
  if (!node.arguments.every((argument) => isData(sourceCode, argument))) return false;
  return node.type === T.NewExpression || isFactory(context, node.callee, specifier);
}

/** A call such as `.send(record)`, `.sendOffsetsToTransaction(…)` or `.abortTransaction()`. */
const TRANSACTION_CALL = /\.(?:send\w*|abortTransaction|commitTransaction)(?:\(|\.bind\()/;

/**
 * A package's new object may wrap a producer that it also gives to other files:
 *   export class Producer { send(record) { return shared.send(record); } }
 * That matters if another file imports the package, and another file sends or ends a transaction.
 */
function mayBeSharedByPackage(specifier: string, location: FileLocation): boolean {
  const quotedName = new RegExp(`['"\`]${splitSpecifier(specifier)?.name ?? specifier}['"\`/]`);
  return mayOccurInOtherFile(location, quotedName) && mayOccurInOtherFile(location, TRANSACTION_CALL);
}

/** The one value of a variable that is not declared as an export. */
export function valueOfPrivateVariable(source: Source, name: TSESTree.Node): TSESTree.Node | undefined {
  const variable = variableOf(source, name);
  return variable?.defs.length === 1 && !isDeclaredAsExport(variable) ? initialiserOf(variable) : undefined;
}

/** Whether a specifier names a declared or installed package. Any other may be a bundler's alias. */
function isDependency(specifier: string, { file, root }: FileLocation): boolean {
  const name = splitSpecifier(specifier)?.name;
  const target = resolveSpecifier(specifier, file, root);
  if (name === undefined || target.kind === 'unresolved') return false;
  if (target.kind === 'file') return !isOwnPath(target.file, root);

  const isDeclared = [...foldersUpTo(dirname(file), root)].some((folder) => dependenciesIn(folder).has(name));
  return isDeclared || installedFolderOf(name, dirname(file)) !== undefined;
}

/** Whether a callee starts with an import, or an object such as `new Kafka(…)` that stays in this file. */
function isOfPackage(context: FixContext, base: TSESTree.Node): boolean {
  const { sourceCode } = context;
  const variable = variableOf(sourceCode, base);
  const definition = variable?.defs[0];
  if (definition?.parent?.type === T.ImportDeclaration) return true;

  // `const { KafkaProducer } = require('java-kafka')`
  const init = definition?.node.type === T.VariableDeclarator ? definition.node.init : null;
  const origin = baseOf(init ?? base);
  const isRequired =
    origin.type === T.CallExpression && globalPathOf(sourceCode, origin.callee) === 'require';
  if (isRequired) return !variable || !isReassigned(variable);

  const value = variable ? valueOfPrivateVariable(sourceCode, base) : base;
  const onlyCallsMethods = usesOf(sourceCode, base).every((use) => {
    const { parent } = wrapped(use);
    return parent?.type === T.MemberExpression && isCalled(parent);
  });
  return value?.type === T.NewExpression && onlyCallsMethods && isCreation(context, value);
}

/**
 * The keys whose values are data wherever they come from, as in `'bootstrap.servers': config.brokers`. The
 * classes in `'interceptor.classes': [Audit]` are code, which may be given the producer.
 */
const SETTING = /\.(?!class(?:es)?$)\w+$|^(?:brokers|bootstrapServers|clientId|transactionalId)$/;

/**
 * Whether an argument holds neither another producer, as in `new Session({ producer })`, nor a callback that
 * could be given the new one.
 */
export function isData(source: Source, expression: TSESTree.Node): boolean {
  const node = resolved(source, expression);
  // A constant must be declared before its use, which also ends the search in `const a = { a }`.
  if (node.range[1] > expression.range[1]) return false;
  // `settings.onReady = (producer) => …` adds a callback later.
  if (usesOf(source, unwrapped(expression)).some(isMutated)) return false;
  switch (node.type) {
    case T.Literal:
    case T.TemplateLiteral:
    case T.UnaryExpression:
    case T.BinaryExpression:
      return true;
    case T.LogicalExpression:
      return isData(source, node.left) && isData(source, node.right);
    case T.ArrayExpression:
      return node.elements.every((element) => !element || isData(source, element));
    case T.ObjectExpression:
      return node.properties.every((property) => {
        if (property.type !== T.Property || isFunction(property.value)) return false;
        return (
          SETTING.test(staticName(property.key, property.computed) ?? '') || isData(source, property.value)
        );
      });
    default:
      return globalPathOf(source, node)?.startsWith('process.env.') ?? false;
  }
}
