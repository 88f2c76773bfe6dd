// An OpenID provider for the tests: oidc-provider, which is certified, with its own pages for signing in. They accept
// any password. The arguments are the file of that module and the redirect URLs of the client "motcua".
// It prints its issuer, and serves until its input is closed.
import { createServer } from "node:http";
import { pathToFileURL } from "node:url";

const [module, ...redirects] = process.argv.slice(2);
const { default: Provider } = await import(pathToFileURL(module));

const server = createServer().listen(0, "127.0.0.1", () => {
  const issuer = `http://127.0.0.1:${server.address().port}`;
  const provider = new Provider(issuer, {
    clients: [{ client_id: "motcua", client_secret: "a secret", redirect_uris: redirects }],
    pkce: { required: () => true },
    claims: { openid: ["sub"], profile: ["preferred_username"] },
    conformIdTokenClaims: false,
    findAccount: (_, id) => ({ accountId: id, claims: () => ({ sub: id, preferred_username: id }) }),
  });
  server.on("request", provider.callback());
  console.log(`issuer ${issuer}`);
});
process.stdin.resume().on("end", () => process.exit());
