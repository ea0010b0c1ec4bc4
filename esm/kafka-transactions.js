#!/usr/bin/env node
import './node-version.js';
// A named import of `enableCompileCache` would fail on an older Node.js before its version is tested.
import Module from 'node:module';

// The cache covers only what is loaded after this call.
Module.enableCompileCache();
Module.createRequire(import.meta.url)('./cli.cjs');
