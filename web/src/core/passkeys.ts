// Passkeys in the browser (Web Authentication).
import { toBase64 } from "./format";

const encode = (bytes: ArrayBuffer) => toBase64(bytes).replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");
const decode = (text: string) =>
  Uint8Array.from(atob(text.replace(/-/g, "+").replace(/_/g, "/")), (c) => c.charCodeAt(0));
const descriptorsOf = (ids: string[]) => ids.map((id) => ({ type: "public-key" as const, id: decode(id) }));

/** Browsers refuse them on a page whose host is an IP address. */
export const canUsePasskeys = () => "PublicKeyCredential" in window && !/^[\d.]+$|:/.test(location.hostname);

/** The arguments with which the server stores a new one. */
export async function createPasskey(address: string, existing: string[]) {
  const random = () => crypto.getRandomValues(new Uint8Array(32));
  const credential = (await navigator.credentials.create({
    publicKey: {
      rp: { name: "Posthorn" },
      user: { id: random(), name: address, displayName: address },
      // Without attestation nothing signs this challenge.
      challenge: random(),
      // ES256, EdDSA and RS256.
      pubKeyCredParams: [-7, -8, -257].map((alg) => ({ type: "public-key", alg })),
      excludeCredentials: descriptorsOf(existing),
      authenticatorSelection: { residentKey: "preferred", userVerification: "discouraged" },
    },
  })) as PublicKeyCredential;
  const key = (credential.response as AuthenticatorAttestationResponse).getPublicKey();
  return { id: encode(credential.rawId), public_key: key ? encode(key) : "", host: location.hostname };
}

export async function signWithPasskey(challenge: string, ids: string[]) {
  const credential = (await navigator.credentials.get({
    publicKey: { challenge: decode(challenge), allowCredentials: descriptorsOf(ids), userVerification: "discouraged" },
  })) as PublicKeyCredential;
  const response = credential.response as AuthenticatorAssertionResponse;
  return {
    id: encode(credential.rawId),
    client_data: encode(response.clientDataJSON),
    authenticator_data: encode(response.authenticatorData),
    signature: encode(response.signature),
  };
}
