#!/usr/bin/env node
import './node-version.js';
import { createRequire } from 'node:module';

createRequire(import.meta.url)('./cli.cjs');
