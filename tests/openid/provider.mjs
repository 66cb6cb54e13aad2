// A real OpenID provider on loopback, for tests/openid/. Any name signs in, with any password.
// node provider.mjs PORT CLIENT_ID CLIENT_SECRET REDIRECT_URI

import Provider from "oidc-provider";

const [port, client_id, client_secret, redirect] = process.argv.slice(2);
const provider = new Provider(`http://localhost:${port}`, {
  clients: [{ client_id, client_secret, redirect_uris: [redirect] }],
  claims: { openid: ["sub"], profile: ["name", "preferred_username"], email: ["email", "email_verified"] },
  findAccount: (_context, sub) => ({
    accountId: sub,
    claims: () => ({ sub, preferred_username: sub, name: `${sub} Example` }),
  }),
});
// Its own pages would load a font from the internet.
provider.use(async (context, next) => {
  await next();
  if (typeof context.body === "string") context.body = context.body.replace(/@import url\(.*?\);/g, "");
});
// As in Keycloak, a second person in an open session ends on an error page, and is not sent back.
provider.use(async (context, next) => {
  const id = context.path.match(/^\/auth\/(.+)/)?.[1];
  const { session, result } = (id && (await provider.Interaction.find(id))) ?? {};
  if (!session || !result?.login || session.accountId === result.login.accountId) return next();
  context.status = 400;
  context.body = `Already authenticated as different user ${session.accountId}.`;
});
provider.listen(Number(port), "127.0.0.1", () => console.log("listening"));
process.stdin.on("end", () => process.exit()).resume();
