// Spanish translations, keyed by the English text.
export default {
  "(optional)": "(opcional)",
  "1 webhook is failing": "1 webhook está fallando",
  "Account {n}": "Cuenta {n}",
  "Another program is using this account's credentials. Stop that program.":
    "Otro programa está usando las credenciales de esta cuenta. Detén ese programa.",
  "Banned": "Bloqueada",
  "Can't reach this node.": "No se puede conectar con este nodo.",
  "Cancel": "Cancelar",
  "Check the proxy in this account's settings.": "Revisa el proxy en la configuración de esta cuenta.",
  "Close": "Cerrar",
  "Connected": "Conectada",
  "Connected, with problems": "Conectada, con problemas",
  "Connecting": "Conectando",
  "Connection lost": "Sin conexión",
  "Copied": "Copiado",
  "Copy": "Copiar",
  "Copy it now. It won't be shown again.": "Copia este valor ahora. No se volverá a mostrar.",
  "Couldn't copy the text. Select it and copy it yourself.": "No se pudo copiar el texto. Selecciónalo y cópialo manualmente.",
  "Couldn't load this view": "No se pudo cargar esta vista",
  "Country": "País",
  "Data sent to this account crashed a node, so the account is paused. Other accounts keep running.":
    "Esta cuenta está en pausa porque recibió datos que hicieron fallar un nodo. Las demás cuentas siguen funcionando.",
  "Dismiss": "Descartar",
  "Error": "Error",
  "Failing|accounts": "Con errores",
  "If it stays offline, WhatsApp will unlink it on {day}.": "Si sigue sin conexión, WhatsApp la desvinculará el {day}.",
  "If this device still appears under Linked devices on the phone, remove it there.":
    "Si este dispositivo aún aparece en Dispositivos vinculados, elimínalo desde el teléfono.",
  "Link a phone to start sending and receiving messages.": "Vincula un teléfono para empezar a enviar y recibir mensajes.",
  "Linking failed": "No vinculada",
  "Linking was interrupted by a node or network failure. Link the phone again.":
    "La vinculación se interrumpió por una falla del nodo o de la red. Vuelve a vincular el teléfono.",
  "Loading…": "Cargando…",
  "Not linked": "Sin vincular",
  "Not started": "Sin iniciar",
  "Part of the console couldn't be downloaded.": "No se pudo descargar una parte de la consola.",
  "Reconnecting": "Reconectando",
  "Show more": "Mostrar más",
  "Start this account to send and receive messages.": "Inicia esta cuenta para enviar y recibir mensajes.",
  "Stopped": "Detenida",
  "Storage is full": "El almacenamiento está lleno",
  "The account couldn't connect and will retry later. Restart it to retry now.":
    "La cuenta no pudo conectarse y volverá a intentarlo más tarde. Reiníciala para intentarlo ahora.",
  "The account will reconnect automatically.": "La cuenta se reconectará automáticamente.",
  "The database is an old copy. An operator must accept it, as described in the backup guide.":
    "La base de datos es una copia antigua. Un operador debe aceptarla, como se indica en la guía de copias de seguridad.",
  "The outbox is stuck": "La bandeja de salida está atascada",
  "The phone removed this device": "El teléfono quitó este dispositivo",
  "This account isn't running. Start it to connect or to link a phone.":
    "Esta cuenta no está activa. Iníciala para conectarla o vincular un teléfono.",
  "This device was unlinked from the phone or by WhatsApp. Link the phone again.":
    "Este dispositivo fue desvinculado desde el teléfono o por WhatsApp. Vuelve a vincular el teléfono.",
  "This view may be out of date.": "Esta vista puede estar desactualizada.",
  "Too many connection attempts. The account will retry automatically.":
    "Hubo demasiados intentos de conexión. La cuenta volverá a intentarlo automáticamente.",
  "Try again": "Reintentar",
  "Two letters, such as AR. Numbers from there need no country code.":
    "Dos letras, como AR. Los números de ese país no necesitan el código de país.",
  "Unlinked": "Desvinculada",
  "WhatsApp blocks new chats": "WhatsApp bloquea los chats nuevos",
  "WhatsApp has banned or locked this number. Restart the account to link it again.":
    "WhatsApp bloqueó o suspendió este número. Reinicia la cuenta para volver a vincularla.",
  "WhatsApp no longer accepts this client version. Nodes check for a newer one every 10 minutes.":
    "WhatsApp ya no acepta esta versión del cliente. Los nodos buscan una más reciente cada 10 minutos.",
  "just now": "ahora",
  "{n} webhooks are failing": "{n} webhooks están fallando",
};
