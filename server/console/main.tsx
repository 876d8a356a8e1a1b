import { render } from "preact";
import { Frame } from "./frame/frame.tsx";

const place = document.getElementById("console");
if (place !== null) {
  place.replaceChildren();
  render(<Frame />, place);
}
