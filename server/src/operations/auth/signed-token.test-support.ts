import { createHmac, generateKeyPairSync, type KeyObject, sign } from "node:crypto";

/** An issuer's private key, and the public one as it is published. */
export interface SigningKey {
  readonly kid: string;
  readonly privateKey: KeyObject;
  readonly shown: object;
}

export function signingKey(kid: string): SigningKey {
  const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  return { kid, privateKey, shown: { ...publicKey.export({ format: "jwk" }), kid } };
}

const encoded = (part: object): string => Buffer.from(JSON.stringify(part)).toString("base64url");

/** Creates a signed JWT. Overriding `alg` produces a forged token. */
export function signedToken(
  { kid, privateKey, shown }: SigningKey,
  claims: object,
  alg: "ES256" | "HS256" | "none" = "ES256",
): string {
  const text = `${encoded({ alg, kid })}.${encoded(claims)}`;
  const signatures = {
    ES256: () => sign("sha256", Buffer.from(text), { key: privateKey, dsaEncoding: "ieee-p1363" }),
    // Uses the public key as the HMAC secret.
    HS256: () => createHmac("sha256", JSON.stringify(shown)).update(text).digest(),
    none: () => Buffer.alloc(0),
  };
  return `${text}.${signatures[alg]().toString("base64url")}`;
}
