/** Thrown to fall back to the protobuf library, which then handles the message or reports it as invalid. */
export class Unusual extends Error {
  override readonly name = "Unusual";
}
