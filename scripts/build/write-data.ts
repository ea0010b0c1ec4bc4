// The last step of the build: writes the files of dist that are not code.

import './write-recipes.ts';
import './write-runners.ts';
import './write-rule-metadata.ts';
