// The parts of the API's responses that the inbox reads. See router/docs/chats.md and message-content.md.

/**
 * @typedef {object} Chat
 * @property {string} chat
 * @property {string | null} phone
 * @property {string | null} lid
 * @property {string | null} name
 * @property {boolean} is_group
 * @property {Message} last_message
 * @property {number} unread
 */

/**
 * @typedef {object} Message
 * @property {string} id
 * @property {string} chat
 * @property {string} from
 * @property {boolean} from_me
 * @property {string} [account_phone]
 * @property {string | null} phone
 * @property {string | null} lid
 * @property {string | null} name
 * @property {boolean} is_group
 * @property {string} timestamp
 * @property {string} [source]
 * @property {string} [reason]
 * @property {string} type
 * @property {string | null} text
 * @property {string | null} caption
 * @property {{id: string, sender: string | null, text: string | null, status?: boolean} | null} reply_to
 * @property {string[]} mentions
 * @property {Media | null} media
 * @property {{latitude: number, longitude: number, name: string | null, address: string | null}} [location]
 * @property {{name: string, phone: string | null}[]} [contacts]
 * @property {{name: string, options: string[], selectable: number}} [poll]
 * @property {{title: string, description: string}} [choice]
 * @property {{title: string, description?: string, url?: string, phone?: string, code?: string}[]} [buttons]
 * @property {{name: string, response_json: string}} [form]
 * @property {Price & {title: string, item_count: number}} [order]
 * @property {Price & {title: string, description?: string, url?: string}} [product]
 * @property {Price} [payment]
 * @property {{name: string, description?: string, starts_at?: string, ends_at?: string, link?: string, canceled?: boolean}} [event]
 * @property {{chat: string, name: string, expires_at?: string}} [invite]
 * @property {{source_type?: string, source_url?: string, title?: string, body?: string}} [referral]
 * @property {{url: string, title?: string, description?: string}} [link_preview]
 * @property {boolean} [view_once]
 * @property {boolean} [forwarded]
 * @property {{text: string | null, caption: string | null, timestamp: string} | null} edited
 * @property {{from: string, timestamp: string} | null} revoked
 * @property {{from: string, from_me: boolean, emoji: string}[]} reactions
 * @property {number | null} ack
 */

/**
 * @typedef {object} Media
 * @property {string} [type]
 * @property {string} mimetype
 * @property {string | null} filename
 * @property {number} size
 * @property {string | null} url
 * @property {number} [seconds]
 * @property {number} [width]
 * @property {number} [height]
 * @property {boolean} [animated]
 * @property {boolean} [video_note]
 * @property {boolean} [view_once]
 * @property {boolean} [thumbnail]
 */

/** @typedef {{amount?: number, currency?: string}} Price */

/** @typedef {{chat: string, phone?: string | null, lid?: string | null, is_group?: boolean}} Addressed Anything that names a chat. */

export {};
