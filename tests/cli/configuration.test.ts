import { existsSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { CORRECT } from './checked.js';
import { invoked } from './invoked.js';
import { project } from './project.js';

it.each(['map', 'explain'])(
  '%s names its configuration, and executes none with --no-config-lookup',
  async (command) => {
    const folder = project({
      'a.js': CORRECT,
      'eslint.config.cjs': "require('node:fs').writeFileSync(__dirname + '/ran', ''); module.exports = [{}];",
    });

    expect((await invoked([command, '--no-config-lookup', 'a.js'], folder)).out).toContain(
      'Configuration: the defaults.\n',
    );
    expect(existsSync(path.join(folder, 'ran'))).toBe(false);
    expect((await invoked([command, 'a.js'], folder)).out).toContain('Configuration: eslint.config.cjs.\n');
    expect(existsSync(path.join(folder, 'ran'))).toBe(true);
  },
);
