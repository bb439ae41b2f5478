import type { IDisplayOptions, INodeProperties } from 'n8n-workflow';

/** when shows a field in the operations that send a message, if the other parameters have the given values. */
function when(parameters: Record<string, string[]> = {}): IDisplayOptions {
  return { show: { resource: ['message'], operation: ['send', 'schedule', 'reply'], ...parameters } };
}

const file = when({ messageType: ['file'] });
const location = when({ messageType: ['location'] });
const contact = when({ messageType: ['contact'] });
const poll = when({ messageType: ['poll'] });

export const messageFields: INodeProperties[] = [
  {
    displayName: 'Message Type',
    name: 'messageType',
    type: 'options',
    displayOptions: when(),
    default: 'text',
    options: [
      { name: 'Contact', value: 'contact' },
      { name: 'File', value: 'file' },
      { name: 'Location', value: 'location' },
      { name: 'Poll', value: 'poll' },
      { name: 'Text', value: 'text' },
    ],
  },
  {
    displayName: 'Text',
    name: 'text',
    type: 'string',
    typeOptions: { rows: 4 },
    required: true,
    displayOptions: when({ messageType: ['text'] }),
    default: '',
  },
  {
    displayName: 'Send As',
    name: 'fileType',
    type: 'options',
    displayOptions: file,
    default: 'document',
    options: [
      { name: 'Audio', value: 'audio' },
      { name: 'Document', value: 'document' },
      { name: 'GIF', value: 'gif' },
      { name: 'Image', value: 'image' },
      { name: 'Sticker', value: 'sticker' },
      { name: 'Video', value: 'video' },
      { name: 'Video Note', value: 'video_note' },
      { name: 'Voice Note', value: 'voice' },
    ],
  },
  {
    displayName: 'File Source',
    name: 'fileSource',
    type: 'options',
    displayOptions: file,
    default: 'binary',
    options: [
      { name: 'Binary Data', value: 'binary' },
      { name: 'URL', value: 'url' },
    ],
  },
  {
    displayName: 'Input Binary Field',
    name: 'binaryProperty',
    type: 'string',
    required: true,
    displayOptions: when({ messageType: ['file'], fileSource: ['binary'] }),
    default: 'data',
  },
  {
    displayName: 'File URL',
    name: 'fileUrl',
    type: 'string',
    required: true,
    displayOptions: when({ messageType: ['file'], fileSource: ['url'] }),
    default: '',
    description: 'A public URL, which the server downloads',
  },
  {
    displayName: 'Caption',
    name: 'caption',
    type: 'string',
    displayOptions: when({ messageType: ['file'], fileType: ['document', 'gif', 'image', 'video'] }),
    default: '',
  },
  {
    displayName: 'Latitude',
    name: 'latitude',
    type: 'number',
    typeOptions: { minValue: -90, maxValue: 90 },
    required: true,
    displayOptions: location,
    default: 0,
  },
  {
    displayName: 'Longitude',
    name: 'longitude',
    type: 'number',
    typeOptions: { minValue: -180, maxValue: 180 },
    required: true,
    displayOptions: location,
    default: 0,
  },
  { displayName: 'Place Name', name: 'placeName', type: 'string', displayOptions: location, default: '' },
  { displayName: 'Address', name: 'address', type: 'string', displayOptions: location, default: '' },
  { displayName: 'Contact Name', name: 'contactName', type: 'string', required: true, displayOptions: contact, default: '' },
  { displayName: 'Contact Phone Number', name: 'contactPhone', type: 'string', required: true, displayOptions: contact, default: '' },
  { displayName: 'Question', name: 'pollName', type: 'string', required: true, displayOptions: poll, default: '' },
  {
    displayName: 'Answers',
    name: 'pollOptions',
    type: 'string',
    typeOptions: { multipleValues: true, multipleValueButtonText: 'Add Answer' },
    required: true,
    displayOptions: poll,
    default: [],
    description: 'From 2 to 12 different answers',
  },
  { displayName: 'Allow Multiple Answers', name: 'pollMultiple', type: 'boolean', displayOptions: poll, default: false },
  {
    displayName: 'Options',
    name: 'options',
    type: 'collection',
    placeholder: 'Add Option',
    displayOptions: when(),
    default: {},
    options: [
      {
        displayName: 'File Name',
        name: 'filename',
        type: 'string',
        displayOptions: { show: { '/messageType': ['file'] } },
        default: '',
        description: 'The name that the recipient sees for a document',
      },
      {
        displayName: 'Idempotency Key',
        name: 'idempotencyKey',
        type: 'string',
        default: '',
        description: 'A unique name for this message, such as order-7-shipped. It is then sent only once, even by several executions.',
      },
      {
        displayName: 'Link Preview',
        name: 'linkPreview',
        type: 'boolean',
        displayOptions: { show: { '/messageType': ['text'] } },
        default: false,
        description: 'Whether to show a preview of the first link',
      },
      {
        displayName: 'Tag',
        name: 'tag',
        type: 'string',
        displayOptions: { show: { '/operation': ['schedule'] } },
        default: '',
        description: 'A name with which you can list or cancel a batch of scheduled messages',
      },
      {
        displayName: 'Typing Time (Milliseconds)',
        name: 'typingMs',
        type: 'number',
        typeOptions: { minValue: 0, maxValue: 10000 },
        default: 0,
        description: 'How long to show that the account is typing before the message',
      },
    ],
  },
];
