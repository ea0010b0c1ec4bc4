const NAME = 'kafka-transactions';

export const HELP = `Usage: ${NAME} <command> [options]

Checks what a program does when an operation of a transactional Kafka producer fails.

Commands:
  check [paths...]    report the mistakes in a project; needs no configuration
  explain <file>      why there is no report: what the analysis saw, and where it stopped
  map <files...>      for each transaction, what happens after each error
  recipe [name]       print a correct publisher or consumer for your client
  rule [name]         print a rule's page, or list the rules
  runner              print a module that runs transactions and recovers from their errors
  taxonomy [error]    the errors of KIP-1050, or one of them: its category, what to do,
                      and how each client spells it

Options:
  -h, --help          show this help, or that of a command
  -v, --version       show the version

Exit codes:
  0  nothing is wrong
  1  a rule reports an error
  2  invalid usage, or a file could not be read
`;

export const CHECK_HELP = `Usage: ${NAME} check [options] [files, folders or globs...]

Runs the rules on the JavaScript and TypeScript files of the given paths, by default of
the working directory, and says how many transactions it found. It honours .gitignore,
eslint-disable comments and eslint-suppressions.json, and needs no configuration.

Options:
      --preset NAME     strict (the default), recommended, or eslint for the rules and
                        settings of the project's ESLint configuration
      --rule NAME:LEVEL set one rule to off, warn or error; can be repeated
      --fix             apply the autofixes
      --diff            print the changes of --fix as a patch, and write nothing
      --unsafe-fixes    with --fix or --diff, also take the unsafe fixes, as the
                        setting unsafeFixes does
  -f, --format NAME     terminal (the default), concise, json, sarif, github or gitlab
  -o, --output FILE     write to a file instead of the terminal
      --settings JSON   the plugin's settings: a JSON file, or a JSON object
  -c, --config FILE     take the settings, parsers and ignore patterns from an ESLint
                        configuration; its rules are used only with --preset eslint
      --ignore-pattern PATTERN
                        leave out files, in the syntax of .gitignore; can be repeated
      --dependents      also check, but do not fix, the dependents of the given files,
                        which is slower; --fix then also leaves recorded errors alone
      --suppress-all    record the current errors, so that only new ones are reported
      --suppress-rule NAME
                        record those of one rule; can be repeated
      --prune-suppressions
                        remove the recorded errors that no longer occur
      --pass-on-unpruned-suppressions
                        with --preset eslint, pass even if some are left to remove
      --suppressions-location PATH
                        the file or folder to use instead of the nearest
                        eslint-suppressions.json
      --quiet           leave out warnings
      --max-warnings N  exit with 1 if there are more warnings
      --error-on-unchecked
                        exit with 1 if a transaction could not be checked
      --color           force colour, or turn it off with --no-color
  -h, --help            show this help

Exit codes:
  0  no error is reported
  1  a rule reports an error, or --max-warnings or --error-on-unchecked fails the run
  2  invalid usage, or a file could not be read, parsed or written
`;

export const EXPLAIN_HELP = `Usage: ${NAME} explain [options] <file>[:line]

Says why there is no report. For each transaction, or for those that concern the line, it
prints the client and how that was decided, the reports, and each place where the analysis
stopped following an error or the transaction. If the file is not analysed, it says why.

The file is parsed and configured as by map.

Options:
      --ir            also print the functions as the analysis executes them
  -c, --config FILE   the ESLint configuration to use instead of the project's
      --no-config-lookup
                      do not execute the project's ESLint configuration, like check
      --settings JSON the plugin's settings: a JSON file, or a JSON object
  -h, --help          show this help

Exit codes:
  0  no report is shown, or only suppressed ones
  1  a report is shown
  2  invalid usage, or the file could not be read or parsed
`;

export const MAP_HELP = `Usage: ${NAME} map [options] <files, folders or globs...>

Prints a table for each transaction: its operations by the error categories of KIP-1050.
Each cell says what the program does next: aborts, commits again, propagates, ...

A cell is wrong if a rule of the strict preset reports it, whichever rules the project
enables. A report that an eslint-disable comment turns off is shown as suppressed and does
not count for the exit code.

Files are found and parsed as by check. The ignore patterns, parsers and
settings['kafka-transactions'] of the project's flat ESLint configuration also apply.

Options:
      --rows          list each error of the taxonomy instead of each category
      --json          print JSON
      --markdown      print Markdown, for a pull request comment
      --html          print a self-contained HTML page
  -o, --output FILE   write to a file instead of the terminal
  -c, --config FILE   the ESLint configuration to use instead of the project's
      --no-config-lookup
                      do not execute the project's ESLint configuration, like check
      --settings JSON the plugin's settings: a JSON file, or a JSON object
      --color         force colour, or turn it off with --no-color; by default it is on
                      in a terminal unless NO_COLOR is set
  -h, --help          show this help

Exit codes:
  0  no cell is wrong
  1  a cell is wrong
  2  invalid usage, or a file could not be read or parsed
`;

export const RULE_HELP = `Usage: ${NAME} rule [name]

Prints a rule's page: what it reports, why, and how to fix it. Without a name, lists the rules.
`;

export const TAXONOMY_HELP = `Usage: ${NAME} taxonomy [options] [error]

Lists the errors of KIP-1050. Given one error, shows its category, what to do about it
after each operation, and how each client spells it.

Name an error by its Java class (TimeoutException), its name or code in Kafka's
protocol (REQUEST_TIMED_OUT, 7), or as a client spells it (ERR__TIMED_OUT, -185,
NOT_COORDINATOR_FOR_GROUP).

Options:
      --json          print JSON
      --color         force colour, or turn it off with --no-color
  -h, --help          show this help

Exit codes:
  0  found
  2  invalid usage, or there is no such error
`;
