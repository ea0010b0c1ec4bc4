#!/usr/bin/env node
import './node-version.js';
import { createRequire } from 'node:module';

// An import would be parsed before the version is tested.
createRequire(import.meta.url)('./cli.cjs');
