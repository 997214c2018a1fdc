// Logs in with imapflow and an access token, and prints the number of mails in the INBOX. Exits 1 if the login is refused.
// Usage: imapflow_oauth.js FOLDER_OF_NODE_MODULES PORT USER TOKEN
'use strict';

const path = require('path');

const [modules, port, user, accessToken] = process.argv.slice(2);
const { ImapFlow } = require(path.join(modules, 'imapflow'));

async function main() {
  const client = new ImapFlow({
    host: '127.0.0.1', port: Number(port), secure: false, doSTARTTLS: false, logger: false, auth: { user, accessToken },
  });
  await client.connect();
  console.log((await client.mailboxOpen('INBOX')).exists);
  await client.logout();
}

main().catch((error) => {
  console.log(error.authenticationFailed ? `refused: ${error.oauthError?.status}` : error);
  process.exit(1);
});
