// The last step of the build: writes the files of dist that are not code.

import './write-recipes.js';
import './write-runners.js';
import './write-rule-metadata.js';
