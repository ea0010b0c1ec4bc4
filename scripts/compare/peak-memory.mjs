// Loaded before a build's command line. Writes its peak resident memory, in KiB, to file descriptor 4.

import { writeSync } from 'node:fs';

process.on('exit', () => writeSync(4, String(process.resourceUsage().maxRSS)));
