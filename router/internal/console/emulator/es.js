// Spanish translations, keyed by the English text.
export default {
  "Close this dialog and keep chatting.": "Cierra este diálogo y sigue conversando.",
  "Link an emulated phone": "Vincular un teléfono emulado",
  "Message from the emulated phone": "Mensaje desde el teléfono emulado",
  "No emulated node runs this account right now.": "Ningún nodo emulado ejecuta esta cuenta en este momento.",
  "Nothing here is real.": "Nada de esto es real.",
  "Open this page on {node}": "Abrir esta página en {node}",
  "Photo|sample": "Foto",
  "Read receipt": "Marcar leído",
  "Run the command on the cluster's machine. Another node takes over, without a new QR code.":
    "Ejecuta el comando en el equipo del clúster. Otro nodo asume la cuenta, sin un nuevo código QR.",
  "Send as the contact": "Enviar como el contacto",
  "The contact has no unread messages.": "El contacto no tiene mensajes sin leer.",
  "This number has no emulated phone yet. Write here to create one, then send again.":
    "Este número aún no tiene un teléfono emulado. Escribe aquí para crearlo y vuelve a enviar.",
  "Try a failover": "Simular una falla",
  "Voice note|sample": "Nota de voz",
  "WhatsApp is emulated, and accounts last only until the emulator stops.":
    "WhatsApp está emulado y las cuentas solo duran hasta que se detiene el emulador.",
  "Write as {name}": "Escribe como {name}",
  "the contact": "el contacto",
  "{node} runs this account, and no other node is left to take it over.":
    "{node} ejecuta esta cuenta y no queda otro nodo que pueda asumirla.",
  "{node} runs this account, but also serves this page. To kill it, continue on another node.":
    "{node} ejecuta esta cuenta, pero también sirve esta página. Para terminar su proceso, continúa en otro nodo.",
  "{node} runs this account. Kill it in a terminal:": "{node} ejecuta esta cuenta. Termina su proceso desde una terminal:",
};
