// Spanish translations, keyed by the English text.
export default {
  "A phone number with its country code, or a group's ID. By default, the account writes to itself.":
    "Un número de teléfono con el código de país, o el ID de un grupo. Por defecto, la cuenta se escribe a sí misma.",
  "Actions": "Acciones",
  "Connecting…": "Conectando…",
  "Copy the ID of {name}": "Copiar el ID de {name}",
  "Events appear while the account is connected": "Los eventos aparecen mientras la cuenta está conectada",
  "First, set a key that has the send scope:": "Primero, define una clave con el permiso send:",
  "Group": "Grupo",
  "Groups": "Grupos",
  "Groups appear while the account is connected": "Los grupos aparecen mientras la cuenta está conectada",
  "Live": "En vivo",
  "Live events": "Eventos en vivo",
  "More examples": "Más ejemplos",
  "No groups": "No hay grupos",
  "One of the chats that your key allows.": "Uno de los chats que permite tu clave.",
  "Paused by another tab": "En pausa por otra pestaña",
  "Programming language": "Lenguaje de programación",
  "Recipient": "Destinatario",
  "Reconnecting…": "Reconectando…",
  "Run in a terminal": "Ejecuta en una terminal",
  "Save as {file}": "Guarda como {file}",
  "Send a message": "Enviar un mensaje",
  "Send or receive a message to see its events": "Envía o recibe un mensaje para ver sus eventos",
  "The latest {n} since you opened this tab.": "Los últimos {n} desde que abriste esta pestaña.",
  "This code retries temporary failures, and sends only once even if you run it again. Give each message its own idempotency key.":
    "Este código reintenta ante fallos temporales y envía una sola vez aunque lo repitas. Usa una clave de idempotencia por mensaje.",
  "To see events and groups, sign in with a key that has the read scope.":
    "Para ver los eventos y los grupos, inicia sesión con una clave que tenga el permiso read.",
  "Use": "Usar",
  "Use {name} as the recipient": "Usar {name} como destinatario",
  "Your key can't send messages.": "Tu clave no puede enviar mensajes.",
};
