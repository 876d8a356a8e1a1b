// Imported first by every executable: without a listener, Node.js opens the debugger port on SIGUSR1, so a
// signal, even one sent by mistake, would let everybody on this machine run code in this process.
process.on("SIGUSR1", () => {});
