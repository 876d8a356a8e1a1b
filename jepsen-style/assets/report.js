// The timeline of a report: operations by process, which one can zoom and step through by mouse and by keys.
(() => {
  const { duration, isTimed, startMs, lanes, texts, operations, labels } = JSON.parse(
    document.getElementById("data").textContent,
  );
  const canvas = document.getElementById("timeline");
  const told = document.getElementById("told");
  const context = canvas.getContext("2d");
  const dark = matchMedia("(prefers-color-scheme: dark)");
  const types = ["ok", "fail", "info"];
  const numbers = new Map(labels);
  const numberOf = (operation) => numbers.get(`${texts[operation[4]]} ${operation[8]}`);
  const isShown = (operation) => numberOf(operation) !== undefined;
  const font = "12px system-ui";
  context.font = font;
  const names = [...new Set(operations.map((operation) => texts[operation[4]]))];
  const widestName = names.reduce((most, name) => Math.max(most, widthOf(`process ${name} +99`)), 0);
  /** Width of the row labels, in pixels. */
  const gutter = Math.min(widestName + 12, canvas.clientWidth / 3);
  /** The width from which a bar shows its function, key and value, in pixels. */
  const labelWidthMin = 60;
  const plotWidth = () => canvas.clientWidth - gutter;
  const timeAt = (x) => from + ((x - gutter) / plotWidth()) * (to - from);
  // Every row needs the height of its label, within the size that browsers allow a canvas.
  canvas.style.height = `${Math.min(Math.max(lanes * 16, Math.min(lanes * 40, 400)) + 22, 8000)}px`;
  /** Room for the time axis, in pixels. */
  const axis = 22;
  /** The part of the history that is seen, and the operation that is told. */
  let from = 0;
  let to = Math.max(duration, 1);
  let chosen = -1;

  const unit = isTimed ? " ms" : "";
  const timeOfDay = (time) => (startMs === undefined ? "" : ` (${new Date(startMs + time).toISOString()})`);
  const nameOf = (time) =>
    isTimed ? `${(time / 1000).toFixed(3)} s${timeOfDay(time)}` : `event ${Math.round(time)}`;
  const laneHeight = () => (canvas.clientHeight - axis) / Math.max(lanes, 1);
  const xOf = (time) => gutter + ((time - from) / (to - from)) * plotWidth();

  function draw() {
    const scale = devicePixelRatio || 1;
    canvas.width = canvas.clientWidth * scale;
    canvas.height = canvas.clientHeight * scale;
    context.scale(scale, scale);
    const style = getComputedStyle(document.documentElement);
    // A canvas does not know light-dark(), so each colour is taken from an element that has it.
    const colours = [...types, "bad"].map((name) => colourOf(name));
    const height = laneHeight();
    const processes = Array.from({ length: lanes }, () => new Set());
    context.font = font;
    const ground = colourOf("ground");
    const marks = [];
    operations.forEach((operation, at) => {
      const [lane, start, end, type, process] = operation;
      if (end < from || start > to) return;
      processes[lane].add(texts[process]);
      const left = Math.max(xOf(start), gutter);
      const width = Math.max(Math.min(xOf(end), canvas.clientWidth + 2) - left, 1);
      context.fillStyle = colours[type];
      context.fillRect(left, lane * height + height * 0.15, width, Math.max(height * 0.7, 1));
      if (width >= labelWidthMin && height >= 16)
        label(operation, left, width, (lane + 0.5) * height, ground);
      if (at === chosen || isShown(operation))
        marks.push({ at, lane, left, width, number: numberOf(operation) });
    });
    // Marks are drawn last, so that no bar covers them.
    for (const { at, lane, left, width, number } of marks) {
      context.strokeStyle = at === chosen ? style.color : colours[3];
      context.lineWidth = 3;
      context.strokeRect(left, lane * height + 1, width, Math.max(height - 2, 2));
      if (!number) continue;
      context.fillStyle = ground;
      context.fillRect(left + 2, (lane + 0.5) * height - 7, widthOf(number) + 6, 14);
      context.fillStyle = style.color;
      context.fillText(number, left + 5, (lane + 0.5) * height + 4);
    }
    context.fillStyle = style.color;
    // A row passes to another process when one has ended, so it is labelled with those in view.
    processes.forEach(([first, ...others], lane) => {
      if (first === undefined) return;
      const more = others.length > 0 ? ` +${others.length}` : "";
      // The end of a file's path tells the files apart.
      const name = fitted(first, gutter - 8 - widthOf(`process ${more}`), 1 / 4);
      context.fillText(`process ${name}${more}`, 4, (lane + 0.5) * height + 4);
    });
    context.fillText(nameOf(from), gutter, canvas.clientHeight - 6);
    context.textAlign = "right";
    if (widthOf(nameOf(from) + nameOf(to)) < plotWidth() - 12)
      context.fillText(nameOf(to), canvas.clientWidth - 4, canvas.clientHeight - 6);
  }

  /** Writes into a bar as much of its function, key and value as fits, leaving room for a number. */
  function label(operation, left, width, middle, colour) {
    const indent = numberOf(operation) ? 26 : 4;
    const words = operation.slice(5, 8).map((text) => texts[text]);
    context.fillStyle = colour;
    context.fillText(
      fitted(words.filter(Boolean).join(" "), width - indent - 4, 1),
      left + indent,
      middle + 4,
    );
  }

  /** Shortens a text to a width. `headShare` of the remaining characters come before the ellipsis. */
  function fitted(text, width, headShare) {
    let shown = text;
    for (let length = text.length - 1; length >= 0 && widthOf(shown) > width; length--) {
      const head = Math.ceil(length * headShare);
      shown = `${text.slice(0, head)}…${text.slice(text.length - length + head)}`;
    }
    return shown;
  }

  function widthOf(text) {
    return context.measureText(text).width;
  }

  function colourOf(name) {
    const probe = document.createElement("i");
    probe.style.color = `var(--${name})`;
    document.body.append(probe);
    const { color } = getComputedStyle(probe);
    probe.remove();
    return color;
  }

  function show(start, end) {
    const width = Math.min(Math.max(end - start, duration / 1e6, 0.001), Math.max(duration, 1));
    from = Math.min(Math.max(start, 0), Math.max(duration, 1) - width);
    to = from + width;
    draw();
  }

  function zoom(factor, around = (from + to) / 2) {
    show(around - (around - from) * factor, around + (to - around) * factor);
  }

  const move = (share) => show(from + (to - from) * share, to + (to - from) * share);

  function tell(at) {
    chosen = at;
    const operation = operations[at];
    if (operation !== undefined) {
      const [, start, end, type, process, f, key, value, line] = operation;
      const object = texts[key] === "" ? "" : ` ${texts[key]}`;
      told.textContent = `process ${texts[process]}: ${texts[f]}${object} ${texts[value]} -> ${types[type]}, ${nameOf(start)}, took ${(end - start).toFixed(isTimed ? 1 : 0)}${unit}, line ${line}`;
    }
    draw();
  }

  function showWhatShowsIt() {
    const few = operations.filter(isShown);
    const start = Math.min(...few.map((operation) => operation[1]));
    const end = Math.max(...few.map((operation) => operation[2]));
    const margin = Math.max((end - start) * 0.1, 0.01);
    show(start - margin, end + margin);
  }

  /** To the next operation that is seen, or to the one before. */
  function step(direction) {
    const next = operations.findIndex(
      (operation, at) => at > chosen && operation[2] >= from && operation[1] <= to,
    );
    const before = operations.findLastIndex(
      (operation, at) => at < chosen && operation[2] >= from && operation[1] <= to,
    );
    const at = direction > 0 ? next : before;
    if (at !== -1) tell(at);
  }

  const actions = {
    in: () => zoom(0.5),
    out: () => zoom(2),
    left: () => move(-0.25),
    right: () => move(0.25),
    all: () => show(0, duration),
    shown: showWhatShowsIt,
    next: () => step(1),
    before: () => step(-1),
  };
  for (const button of document.querySelectorAll("[data-action]")) {
    button.addEventListener("click", actions[button.dataset.action]);
  }
  const keys = {
    ...{ "+": "in", "=": "in", "-": "out", Home: "all" },
    ...{ ArrowLeft: "left", ArrowRight: "right", ArrowDown: "next", ArrowUp: "before" },
  };
  canvas.addEventListener("keydown", (event) => {
    const action = actions[keys[event.key]];
    if (action === undefined || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    action();
  });
  canvas.addEventListener(
    "wheel",
    (event) => {
      // A page that cannot be scrolled past its timeline is a trap.
      if (!event.ctrlKey && !event.shiftKey) return;
      event.preventDefault();
      zoom(event.deltaY + event.deltaX > 0 ? 1.25 : 0.8, timeAt(event.offsetX));
    },
    { passive: false },
  );
  canvas.addEventListener("pointermove", (event) => {
    if (event.buttons === 1) return move(-event.movementX / plotWidth());
    const time = timeAt(event.offsetX);
    const lane = Math.floor(event.offsetY / laneHeight());
    const slack = ((to - from) / canvas.clientWidth) * 2;
    const at = operations.findIndex(
      (operation) => operation[0] === lane && operation[1] - slack <= time && operation[2] + slack >= time,
    );
    if (at !== -1 && at !== chosen) tell(at);
  });
  addEventListener("resize", draw);
  dark.addEventListener("change", draw);
  if (numbers.size > 0) showWhatShowsIt();
  else draw();
})();
