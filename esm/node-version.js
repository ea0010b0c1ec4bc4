// Importing this ends the process on a Node.js that is too old. The command and scripts/prepare.mjs do so
// first, and their other imports and their syntax must be valid on such a Node.js too. The plugin does not
// import it, because an editor runs ESLint with a Node.js of its own.

/** @type {number} The major version of `engines` in package.json. */
const OLDEST = 26;

/** @type {string} What pre-commit should download. Older versions of nodeenv need all three numbers. */
const RELEASE = '26.15.1';

if (Number.parseInt(process.versions.node, 10) < OLDEST) {
  process.stderr.write(
    `kafka-transactions: Node.js ${OLDEST} or later is needed, but ${process.execPath} is ` +
      `${process.versions.node}, so use a newer one or, if pre-commit installs this hook, ` +
      `add "language_version: ${RELEASE}" to the hook in .pre-commit-config.yaml.\n`,
  );
  process.exit(2);
}
