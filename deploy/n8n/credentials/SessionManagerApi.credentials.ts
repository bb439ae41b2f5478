import type { IAuthenticateGeneric, Icon, ICredentialTestRequest, ICredentialType, INodeProperties } from 'n8n-workflow';

export class SessionManagerApi implements ICredentialType {
  name = 'sessionManagerApi';

  displayName = 'Session Manager API';

  icon: Icon = { light: 'file:../icons/session-manager.svg', dark: 'file:../icons/session-manager.dark.svg' };

  documentationUrl = 'https://www.npmjs.com/package/n8n-nodes-session-manager';

  properties: INodeProperties[] = [
    {
      displayName: 'URL',
      name: 'url',
      type: 'string',
      required: true,
      default: '',
      placeholder: 'https://whatsapp.example.com',
      description: 'The address of your session-manager server, or of its load balancer',
    },
    {
      displayName: 'API Key',
      name: 'apiKey',
      type: 'string',
      typeOptions: { password: true },
      default: '',
      description: 'A key with the scopes read and send, and webhooks for the trigger. Leave empty if the server has no keys.',
    },
    {
      displayName: 'Default Account',
      name: 'account',
      type: 'string',
      default: '',
      placeholder: '51',
      description: 'The ID of the account to use when a node names none. Optional if the key covers only one account.',
    },
  ];

  authenticate: IAuthenticateGeneric = {
    type: 'generic',
    properties: { headers: { 'X-API-Key': '={{ ($credentials.apiKey || "").trim() }}' } },
  };

  test: ICredentialTestRequest = {
    request: { baseURL: '={{ $credentials.url.trim() }}', url: '/key', disableFollowRedirect: true },
  };
}
