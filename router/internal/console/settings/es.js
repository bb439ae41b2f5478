// Spanish translations, keyed by the English text.
export default {
  "A person who sends just a keyword is added to the opt-out list or removed from it. Case, accents and punctuation are ignored.":
    "Quien envía solo una palabra clave entra en la lista de bajas o sale de ella. Se ignoran mayúsculas, acentos y puntuación.",
  "Allow link previews in Cloud API messages": "Permitir vistas previas de enlaces en los mensajes de la Cloud API",
  "Allow replies after an opt-out": "Permitir respuestas después de una baja",
  "Allowed number": "Número permitido",
  "Applies the next time the account connects to WhatsApp. If you edit it, enter the password again.":
    "Se aplica la próxima vez que la cuenta se conecte a WhatsApp. Si lo editas, vuelve a ingresar la contraseña.",
  "Applies the next time you link a phone.": "Se aplica la próxima vez que vincules un teléfono.",
  "Applies to replies from the phone and from this console. With 0, the bot is never paused automatically.":
    "Se aplica a las respuestas desde el teléfono y desde esta consola. Con 0, el bot nunca se pausa automáticamente.",
  "Bot": "Bot",
  "Bot replies per chat and hour": "Respuestas del bot por chat y hora",
  "Days": "Días",
  "Detect the language": "Detectar el idioma",
  "Device name": "Nombre del dispositivo",
  "Don't import": "No importar",
  "Don't transcribe": "No transcribir",
  "From|time": "Desde",
  "Full history": "Historial completo",
  "General": "General",
  "Go online for five minutes a day": "Aparecer en línea cinco minutos al día",
  "Helps you recognize this account. It is never sent to WhatsApp.": "Te ayuda a reconocer esta cuenta. Nunca se envía a WhatsApp.",
  "How many chats with new people the account may start in any 24 hours.":
    "Cuántos chats con personas nuevas puede iniciar la cuenta en 24 horas.",
  "How the account is named, and how it connects to WhatsApp.": "Cómo se llama la cuenta y cómo se conecta a WhatsApp.",
  "If the person writes again, you can answer by hand for 24 hours.":
    "Si la persona vuelve a escribir, se le puede responder a mano durante 24 horas.",
  "Import earlier messages": "Importar mensajes anteriores",
  "Ignore group messages": "Ignorar los mensajes de grupos",
  "On request, a voice note is sent to this server's transcription provider.":
    "Cuando se solicita, la nota de voz se envía al proveedor de transcripción de este servidor.",
  "They are neither stored nor delivered.": "No se guardan ni se entregan.",
  "Incoming messages and calls": "Mensajes y llamadas entrantes",
  "Label": "Etiqueta",
  "Mark incoming messages as read": "Marcar los mensajes recibidos como leídos",
  "New chats per day": "Chats nuevos por día",
  "No limit": "Sin límite",
  "No other number can be linked. Include the country code.": "No se puede vincular ningún otro número. Incluye el código de país.",
  "One per line, such as START.": "Una por línea, por ejemplo ALTA.",
  "One per line, such as STOP. A line with commas is one phrase.": "Una por línea, por ejemplo BAJA. Una línea con comas es una frase.",
  "Opt-in keywords": "Palabras clave de alta",
  "Opt-out keywords": "Palabras clave de baja",
  "Opt-outs": "Bajas",
  "Outside these hours, the outbox holds its messages. Messages that you send directly are not affected.":
    "Fuera de este horario, la bandeja de salida retiene sus mensajes. No afecta a los mensajes que envías directamente.",
  "Pause the bot after you reply, in minutes": "Pausar el bot después de que respondas, en minutos",
  "Proxy": "Proxy",
  "Recent messages": "Mensajes recientes",
  "Recover missed messages when the same number is linked again": "Recuperar los mensajes perdidos al volver a vincular el mismo número",
  "Reject incoming calls": "Rechazar las llamadas entrantes",
  "Reply to an opt-out": "Respuesta a una baja",
  "Reply to rejected calls": "Respuesta a las llamadas rechazadas",
  "Save": "Guardar",
  "Seconds between all messages": "Segundos entre todos los mensajes",
  "Seconds between outbox messages": "Segundos en la bandeja de salida",
  "Send from the outbox only at certain hours": "Enviar desde la bandeja de salida solo en cierto horario",
  "Senders see blue check marks, and no chat is unread.": "Los remitentes ven las marcas azules y ningún chat queda sin leer.",
  "Sending hours": "Horario de envío",
  "Sending|settings": "Envío",
  "Sent once to a person who opts out with a keyword.": "Se envía una vez a quien se da de baja con una palabra clave.",
  "Sent to each caller at most once an hour.": "Se envía a cada persona como máximo una vez por hora.",
  "Settings saved.": "Configuración guardada.",
  "Staying linked": "Mantener la vinculación",
  "Stops endless exchanges with other bots. Beyond the limit, the bot is paused for a day and the chat needs a person.":
    "Evita intercambios sin fin con otros bots. Al superar el límite, el bot se pausa por un día y el chat necesita a una persona.",
  "The phone shows it under Linked devices. Applies the next time you link a phone.":
    "El teléfono lo muestra en Dispositivos vinculados. Se aplica la próxima vez que vincules un teléfono.",
  "This changes “last seen”, and the phone shows no notifications meanwhile.":
    "Esto cambia la “última vez”, y el teléfono no muestra notificaciones mientras tanto.",
  "Time zone": "Zona horaria",
  "Until|time": "Hasta",
  "Voice notes as text": "Notas de voz como texto",
  "What the account does automatically.": "Lo que la cuenta hace automáticamente.",
  "WhatsApp may restrict a number that sends too fast or starts too many chats. Up to 50% random jitter is added to each pause.":
    "WhatsApp puede restringir un número que envía muy rápido o inicia demasiados chats. Cada pausa se alarga al azar hasta un 50 %.",
  "WhatsApp unlinks a device that seems unused for about a month.":
    "WhatsApp desvincula un dispositivo que parece no usarse durante cerca de un mes.",
  "When your bot leaves a chat to a person.": "Cuándo tu bot deja un chat a una persona.",
  "The keyword {word} is one phrase, and matches only as a whole. List separate keywords separately.":
    "La palabra clave {word} es una sola frase y solo coincide completa. Cada palabra clave va en su propia línea.",
  "imported messages are deleted {time} after the import, and the phone sends them only once.":
    "los mensajes importados se eliminan {time} después de la importación, y el teléfono solo los envía una vez.",
  "To keep them, start the nodes with": "Para conservarlos, hay que iniciar los nodos con",
  "The account's plan limits the retention": "El plan de la cuenta limita la retención",
  "this node has no transcription provider. To get transcripts, start the nodes with":
    "este nodo no tiene proveedor de transcripción. Para transcribir, hay que iniciar los nodos con",
};
