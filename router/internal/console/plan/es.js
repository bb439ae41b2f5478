export default {
  "Retention": "Retención",
  "Retention (days)": "Retención (días)",
  "How long messages are kept. It can't exceed the node's retention.":
    "Cuánto tiempo se guardan los mensajes. No puede superar la retención del nodo.",
  "Messages older than {limit} are deleted, even if no webhook has received them.":
    "Se eliminan los mensajes de más de {limit}, aunque ningún webhook los haya recibido.",
  "Storage": "Almacenamiento",
  "Storage (MB)": "Almacenamiento (MB)",
  "At this limit, the oldest delivered messages are deleted.": "Al llegar a este límite, se eliminan los mensajes entregados más antiguos.",
  "If the account stores more than {limit}, its oldest delivered messages are deleted.":
    "Si la cuenta ocupa más de {limit}, se eliminan sus mensajes entregados más antiguos.",
  "Minimum time between messages": "Tiempo mínimo entre mensajes",
  "Minimum time between messages (seconds)": "Tiempo mínimo entre mensajes (segundos)",
  "The account's settings can only raise it.": "La configuración de la cuenta solo puede aumentarlo.",
  "Maximum new chats per day": "Máximo de chats nuevos por día",
  "The account's settings can only lower it.": "La configuración de la cuenta solo puede reducirlo.",
  "Limits": "Límites",
  "Only operators can change them.": "Solo los operadores pueden cambiarlos.",
  "Your provider sets these limits.": "Tu proveedor define estos límites.",
  "Edit limits": "Editar límites",
  "Default|limit": "Predeterminado",
  "{name} must be between {min} and {max}.": "{name} debe estar entre {min} y {max}.",
  "If the node's storage limit is lower, the oldest delivered messages may be deleted.":
    "Si el límite de almacenamiento del nodo es menor, pueden eliminarse los mensajes entregados más antiguos.",
  "This starts now, and you can't undo it.": "Esto empieza ahora y no se puede deshacer.",
  "Delete older messages?": "¿Eliminar los mensajes más antiguos?",
  "Apply limits": "Aplicar límites",
  "Plan saved.": "Plan guardado.",
  "Leave a field empty to use the node's default.": "Un campo vacío usa el valor predeterminado del nodo.",
  "Save": "Guardar",
  "The account stays linked and keeps receiving, but sends nothing.": "La cuenta sigue vinculada y recibiendo, pero no envía nada.",
  "Its queued messages and webhooks wait, and its API keys lose most of their access.":
    "Sus mensajes en cola y sus webhooks esperan, y sus claves de API pierden casi todo el acceso.",
  "First queued message expires: {time}": "El primer mensaje en cola vence: {time}",
  "Messages that arrive meanwhile are deleted from: {time}": "Los mensajes que lleguen mientras tanto se eliminan desde: {time}",
  "Nothing expires during the suspension.": "Nada vence durante la suspensión.",
  "This account is suspended.": "Esta cuenta está suspendida.",
  "It still receives messages, but sends none, and its webhooks wait.":
    "Sigue recibiendo mensajes, pero no envía ninguno y sus webhooks esperan.",
  "Contact your provider to resume it.": "Contacta a tu proveedor para reactivarla.",
  "Suspend {name}?": "¿Suspender {name}?",
  "Suspend account": "Suspender cuenta",
  "Account suspended.": "Cuenta suspendida.",
  "Resume {name}?": "¿Reactivar {name}?",
  "Resume account": "Reactivar cuenta",
  "Queued messages that haven't expired are sent, webhooks get the events that have waited, and API keys work again.":
    "Se envían los mensajes en cola que no vencieron, los webhooks reciben los eventos en espera y las claves de API vuelven a funcionar.",
  "Account resumed.": "Cuenta reactivada.",
  "No account has this ID, so the suspension applies only to a future one.":
    "Ninguna cuenta tiene este ID, así que la suspensión solo se aplicará a una futura.",
  "Suspended since {time}": "Suspendida desde el {time}",
  "Not suspended": "No está suspendida",
  "Suspension": "Suspensión",
  "A suspension stops all sending without unlinking the phone, for example while an invoice is unpaid.":
    "Una suspensión detiene todos los envíos sin desvincular el teléfono, por ejemplo mientras haya una factura sin pagar.",
};
