// Imported before everything else: on SIGUSR1, Node.js opens its debugger port unless there is a listener.
// Even a signal sent by mistake would let everybody on this machine run code in this process.
process.on("SIGUSR1", () => {});
