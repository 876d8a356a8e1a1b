// Stops the command line and the server on an older Node.js. npm only warns about "engines", and there
// SQLite's binary can kill a node without a message.

/** The oldest supported major version of Node.js. Must match "engines" in package.json. */
const MAJOR_MIN = 26;

if (Number.parseInt(process.versions.node, 10) < MAJOR_MIN) {
  process.stderr.write(
    `quorate: this is Node.js ${process.versions.node}: install Node.js ${MAJOR_MIN} or newer\n`,
  );
  // After this exit code, the systemd unit does not restart a node.
  process.exit(2);
}
