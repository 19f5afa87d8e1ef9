// An OpenID Connect provider with the defaults of npm's oidc-provider, and a new signing key at each start.
// Arguments: the folder with node_modules, the port, the redirect URI, and 'signed' or 'plain' for its UserInfo. It reads its
// certificate, its client's secret and its accounts from the working directory. Its login page is its own, because the stock one loads a
// font from the internet.
import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { text } from 'node:stream/consumers';

const [modules, port, redirectUri, userInfo] = process.argv.slice(2);
const { default: Provider } = await import(`${modules}/node_modules/oidc-provider/lib/index.js`);
const signingKey = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' });

const provider = new Provider(`https://localhost:${port}`, {
  clients: [{
    client_id: 'mesos',
    client_secret: readFileSync('client.secret', 'utf8').trim(),
    redirect_uris: [redirectUri],
    userinfo_signed_response_alg: userInfo === 'signed' ? 'RS256' : undefined,
  }],
  claims: { openid: ['sub'], profile: ['preferred_username'], email: ['email', 'email_verified'], groups: ['groups'] },
  cookies: { keys: ['test'] },
  features: { devInteractions: { enabled: false }, jwtUserinfo: { enabled: true } },
  jwks: { keys: [signingKey] },
  findAccount: (_, id) => ({ accountId: id, claims: () => ({ sub: id, ...JSON.parse(readFileSync('accounts.json', 'utf8'))[id] }) }),
  renderError: (context, error) => { context.body = JSON.stringify(error); },
});

async function interact(request, response) {
  const { params } = await provider.interactionDetails(request, response);
  if (request.method === 'GET') {
    response.setHeader('Content-Type', 'text/html');
    response.end('<form method="post"><label>Account <input name="account"></label><button>Continue</button></form>');
    return;
  }

  const accountId = new URLSearchParams(await text(request)).get('account');
  if (!accountId) {
    await provider.interactionFinished(request, response, { error: 'access_denied', error_description: '<b>cancelled</b>' });
    return;
  }

  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  await provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } });
}

const serve = provider.callback();
const tls = { cert: readFileSync('tls/provider.crt'), key: readFileSync('tls/provider.key') };
createServer(tls, (request, response) => (request.url.startsWith('/interaction/') ? interact : serve)(request, response))
  .listen(port, '127.0.0.1', () => console.log('provider ready'));
