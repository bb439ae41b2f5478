// Spanish translations, keyed by the English text. They use neutral Latin American Spanish and address the user as "tú".
// console_test.go checks that none is missing.
export default {
  // Layout
  "API": "API",
  "API key": "Clave de API",
  "Ask your operator for a key. It is stored only until you close this tab.":
    "Pide una clave a tu operador. Solo se guarda hasta que cierres esta pestaña.",
  "Can't reach this node. If the problem continues, open the console on another node.":
    "No se puede conectar con este nodo. Si el problema continúa, abre la consola en otro nodo.",
  "Cancel": "Cancelar",
  "Cluster": "Clúster",
  "Sign in": "Iniciar sesión",
  "Sign out": "Cerrar sesión",
  "Skip to content": "Saltar al contenido",
  "This API key is not valid. Check it, or ask your operator for a new one.":
    "Esta clave de API no es válida. Revísala o pide una nueva a tu operador.",
  "Your API key is no longer valid. Sign in with another key.": "Tu clave de API ya no es válida. Inicia sesión con otra clave.",

  // Accounts
  "Account": "Cuenta",
  "Account ID": "ID de cuenta",
  "Account {n}": "Cuenta {n}",
  "Accounts": "Cuentas",
  "All": "Todas",
  "Details": "Detalles",
  "ID of the account to link": "ID de la cuenta que quieres vincular",
  "Link a phone": "Vincular un teléfono",
  "Loading accounts…": "Cargando cuentas…",
  "Name": "Nombre",
  "No accounts yet.": "Aún no hay cuentas.",
  "No accounts yet. To add one, enter any positive number as its ID and link a phone.":
    "Aún no hay cuentas. Para agregar una, ingresa cualquier número positivo como ID y vincula un teléfono.",
  "No matching accounts. Try another search or filter.": "No hay cuentas que coincidan. Prueba con otra búsqueda u otro filtro.",
  "Node": "Nodo",
  "Open": "Abrir",
  "Open an account": "Abrir una cuenta",
  "Phone": "Teléfono",
  "Search accounts": "Buscar cuentas",
  "Search by ID, name or phone": "Buscar por ID, nombre o teléfono",
  "State": "Estado",

  // States
  "Another program is using this account's credentials. Stop that program.":
    "Otro programa está usando las credenciales de esta cuenta. Detén ese programa.",
  "Banned": "Bloqueada",
  "Check the proxy in this account's settings.": "Revisa el proxy en la configuración de esta cuenta.",
  "Connecting": "Conectando",
  "Connection lost": "Sin conexión",
  "Data sent to this account crashed a node, so the account is paused. Other accounts keep running.":
    "Esta cuenta está en pausa porque recibió datos que hicieron fallar un nodo. Las demás cuentas siguen funcionando.",
  "Error": "Error",
  "If it stays offline, WhatsApp will unlink it on {day}.": "Si sigue sin conexión, WhatsApp la desvinculará el {day}.",
  "If this device still appears under Linked devices on the phone, remove it there.":
    "Si este dispositivo aún aparece en Dispositivos vinculados, elimínalo desde el teléfono.",
  "Link a phone to start sending and receiving messages.": "Vincula un teléfono para empezar a enviar y recibir mensajes.",
  "Linking failed": "No vinculada",
  "Linking was interrupted by a node or network failure. Link the phone again.":
    "La vinculación se interrumpió por una falla del nodo o de la red. Vuelve a vincular el teléfono.",
  "Needs attention": "Con problemas",
  "New": "Nueva",
  "Not linked": "Sin vincular",
  "Not started": "Sin iniciar",
  "Ready": "Conectada",
  "Recent state changes": "Cambios de estado recientes",
  "Reconnecting": "Reconectando",
  "Start this account to send and receive messages.": "Inicia esta cuenta para enviar y recibir mensajes.",
  "Stopped": "Detenida",
  "The account couldn't connect and will retry later. Restart it to retry now.":
    "La cuenta no pudo conectarse y volverá a intentarlo más tarde. Reiníciala para intentarlo ahora.",
  "The account will reconnect automatically.": "La cuenta se reconectará automáticamente.",
  "The database is an old copy. An operator must accept it, as described in the backup guide.":
    "La base de datos es una copia antigua. Un operador debe aceptarla, como se indica en la guía de copias de seguridad.",
  "This account isn't running. Start it to connect or to link a phone.":
    "Esta cuenta no está activa. Iníciala para conectarla o vincular un teléfono.",
  "This device was unlinked from the phone or by WhatsApp. Link the phone again.":
    "Este dispositivo fue desvinculado desde el teléfono o por WhatsApp. Vuelve a vincular el teléfono.",
  "Too many connection attempts. The account will retry automatically.":
    "Hubo demasiados intentos de conexión. La cuenta volverá a intentarlo automáticamente.",
  "Unlinked": "Desvinculada",
  "WhatsApp has banned or locked this number. Restart the account to link it again.":
    "WhatsApp bloqueó o suspendió este número. Reinicia la cuenta para volver a vincularla.",
  "WhatsApp no longer accepts this client version. Nodes check for a newer one every 10 minutes.":
    "WhatsApp ya no acepta esta versión del cliente. Los nodos buscan una más reciente cada 10 minutos.",
  "on {node}": "en {node}",
  "since {time}": "desde {time}",

  // Commands
  "Account deleted.": "Cuenta eliminada.",
  "Account stopped.": "Cuenta detenida.",
  "Account unlinked.": "Cuenta desvinculada.",
  "Delete": "Eliminar",
  "Delete account {n}?": "¿Eliminar la cuenta {n}?",
  "Nothing is sent or received until you start it again. WhatsApp holds incoming messages, but unlinks the account after 30 days.":
    "No enviará ni recibirá nada hasta que la inicies. WhatsApp conserva los mensajes entrantes, pero la desvincula a los 30 días.",
  "Restart": "Reiniciar",
  "Restarting the account…": "Reiniciando la cuenta…",
  "Start": "Iniciar",
  "Starting the account…": "Iniciando la cuenta…",
  "Stop": "Detener",
  "Stop account {n}?": "¿Detener la cuenta {n}?",
  "This logs the account out of WhatsApp until you link the phone again. Webhooks and settings are kept.":
    "Se cerrará la sesión de WhatsApp hasta que vuelvas a vincular el teléfono. Los webhooks y la configuración se conservan.",
  "This unlinks the phone and deletes the account's messages, webhooks and settings. You can't undo this.":
    "Se desvinculará el teléfono y se eliminarán los mensajes, los webhooks y la configuración. Esta acción no se puede deshacer.",
  "Unlink": "Desvincular",
  "Unlink account {n}?": "¿Desvincular la cuenta {n}?",

  // Linking
  "Continue": "Continuar",
  "Does this code match the one on your phone?": "¿Este código coincide con el de tu teléfono?",
  "Enter this code in WhatsApp, under Linked devices > Link a device > Link with phone number instead. Expires in {n} s.":
    "Ingresa el código en Dispositivos vinculados > Vincular un dispositivo > Vincular con el número de teléfono. Vence en {n} s.",
  "Generating QR code…": "Generando código QR…",
  "Get code": "Obtener código",
  "Go to Settings > Linked devices > Link a device.": "Ve a Ajustes > Dispositivos vinculados > Vincular un dispositivo.",
  "In a browser that has the passkey, go to web.whatsapp.com and open the developer console.":
    "En un navegador que tenga la llave de acceso, ve a web.whatsapp.com y abre la consola para desarrolladores.",
  "Include the country code.": "Incluye el código de país.",
  "Open WhatsApp on your phone.": "Abre WhatsApp en tu teléfono.",
  "Or link with a phone number": "O vincula con un número de teléfono",
  "Passkey response": "Respuesta de la llave de acceso",
  "Paste the response below.": "Pega la respuesta abajo.",
  "Phone linked.": "Teléfono vinculado.",
  "Phone number": "Número de teléfono",
  "Point your phone's camera at the QR code.": "Apunta la cámara de tu teléfono al código QR.",
  "QR code to scan in WhatsApp, under Linked devices": "Código QR para escanear en WhatsApp, en Dispositivos vinculados",
  "Refreshes in {n} s": "Se actualiza en {n} s",
  "Run the script below. It copies a response to your clipboard.": "Ejecuta el siguiente script. La respuesta se copiará al portapapeles.",
  "Scan the QR code": "Escanea el código QR",
  "Script for web.whatsapp.com": "Script para web.whatsapp.com",
  "This code has expired. Get a new one.": "El código venció. Solicita uno nuevo.",
  "This response isn't valid. Run the script again and paste the result.":
    "La respuesta no es válida. Vuelve a ejecutar el script y pega el resultado.",
  "Time until the QR code expires": "Tiempo restante del código QR",
  "WhatsApp requires the account owner's passkey. You have 5 minutes for each step.":
    "WhatsApp requiere la llave de acceso del titular de la cuenta. Tienes 5 minutos para cada paso.",
  "Yes, it matches": "Sí, coincide",

  // Messages
  "Business message": "Mensaje de empresa",
  "Connecting…": "Conectando…",
  "Couldn't confirm that the message was sent. You can send it again without creating a duplicate.":
    "No se pudo confirmar el envío. Puedes volver a enviar el mensaje sin que se duplique.",
  "Delivered": "Entregado",
  "Enter a message or choose a file.": "Escribe un mensaje o elige un archivo.",
  "Event": "Evento",
  "File": "Archivo",
  "Form": "Formulario",
  "From": "De",
  "Invitation": "Invitación",
  "Live": "En vivo",
  "Loading messages…": "Cargando mensajes…",
  "Message": "Mensaje",
  "Message sent.": "Mensaje enviado.",
  "Messages": "Mensajes",
  "Messages with {who}": "Mensajes con {who}",
  "Messages, newest first": "Mensajes, del más reciente al más antiguo",
  "No message found with this ID. It may be older than the stored history.":
    "No se encontró ningún mensaje con este ID. Puede ser anterior al historial guardado.",
  "No messages with {who}.": "No hay mensajes con {who}.",
  "No messages yet. Sent and received messages will appear here.":
    "Aún no hay mensajes. Aquí aparecerán los mensajes enviados y recibidos.",
  "Only available on the phone": "Solo disponible en el teléfono",
  "Order": "Pedido",
  "Payment": "Pago",
  "Pending": "Pendiente",
  "Phone number or message ID": "Teléfono o ID del mensaje",
  "Played": "Reproducido",
  "Product": "Producto",
  "Read": "Leído",
  "Reconnecting…": "Reconectando…",
  "Rejected": "Rechazado",
  "Rejected ({code})": "Rechazado ({code})",
  "Search": "Buscar",
  "Selected option": "Opción seleccionada",
  "Send": "Enviar",
  "Send a message": "Enviar un mensaje",
  "Sent": "Enviado",
  "Show all": "Mostrar todos",
  "Show more": "Mostrar más",
  "The recipient played this message.": "El destinatario reprodujo este mensaje.",
  "The recipient read this message.": "El destinatario leyó este mensaje.",
  "This message failed and wasn't delivered.": "Este mensaje falló y no se entregó.",
  "This message is waiting for WhatsApp's confirmation.": "Este mensaje está esperando la confirmación de WhatsApp.",
  "This message was deleted": "Se eliminó este mensaje",
  "This message was delivered, but hasn't been read yet.": "Este mensaje se entregó, pero aún no se ha leído.",
  "This message was sent, but hasn't been delivered yet.": "Este mensaje se envió, pero aún no se ha entregado.",
  "To": "Para",
  "Unsupported message": "Mensaje no compatible",
  "View-once message, only available on the phone": "Mensaje de visualización única, solo disponible en el teléfono",
  "audio": "audio",
  "contact": "contacto",
  "document": "documento",
  "edited": "editado",
  "image": "imagen",
  "location": "ubicación",
  "poll": "encuesta",
  "sticker": "sticker",
  "video": "video",
  "voice": "nota de voz",

  // Webhooks
  "Active": "Activo",
  "Add": "Agregar",
  "Copy the signing secret now. It won't be shown again: {secret}": "Copia el secreto de firma ahora. No se volverá a mostrar: {secret}",
  "Delete this webhook?": "¿Eliminar este webhook?",
  "Disabled": "Desactivado",
  "Disabled: {why}": "Desactivado: {why}",
  "Enable": "Activar",
  "Endpoint URL": "URL de destino",
  "Events queued for retry: {n}": "Eventos en cola para reintento: {n}",
  "Failed: {n}": "Fallidos: {n}",
  "Failing since {time}: {why}": "Con errores desde {time}: {why}",
  "Its queued events won't be delivered.": "Los eventos en cola no se entregarán.",
  "Loading webhooks…": "Cargando webhooks…",
  "No webhooks yet. Add one to receive this account's events.": "Aún no hay webhooks. Agrega uno para recibir los eventos de esta cuenta.",
  "Pause": "Pausar",
  "Paused": "En pausa",
  "Queued: {n}": "En cola: {n}",
  "Resume": "Reanudar",
  "Retry failed events": "Reintentar eventos fallidos",
  "Sending a test event…": "Enviando un evento de prueba…",
  "Test": "Probar",
  "Test failed: {why}": "La prueba falló: {why}",
  "Test succeeded: HTTP {status} in {ms} ms.": "Prueba exitosa: HTTP {status} en {ms} ms.",
  "View errors": "Ver errores",
  "Webhooks": "Webhooks",

  // Settings
  "Allow link previews in Cloud API messages": "Permitir vistas previas de enlaces en los mensajes de la Cloud API",
  "Applies the next time the account connects to WhatsApp.": "Se aplica la próxima vez que la cuenta se conecte a WhatsApp.",
  "Applies the next time you link a phone.": "Se aplica la próxima vez que vincules un teléfono.",
  "Chat history": "Historial de chats",
  "Device name": "Nombre del dispositivo",
  "Don't import": "No importar",
  "Import recent chats": "Importar chats recientes",
  "Helps you recognize this account. It is never sent to WhatsApp.": "Te ayuda a reconocer esta cuenta. Nunca se envía a WhatsApp.",
  "Label": "Etiqueta",
  "Mark incoming messages as read": "Marcar los mensajes recibidos como leídos",
  "Minimum time between messages (ms)": "Tiempo mínimo entre mensajes (ms)",
  "Proxy": "Proxy",
  "Reject incoming calls": "Rechazar las llamadas entrantes",
  "Save": "Guardar",
  "Settings": "Configuración",
  "Settings saved.": "Configuración guardada.",

  // Cluster
  "Accounts moved: {moves}": "Cuentas reasignadas: {moves}",
  "Accounts: {n}": "Cuentas: {n}",
  "Activity": "Actividad",
  "Down": "Fuera de servicio",
  "Drain": "Vaciar",
  "Drain {node}?": "¿Vaciar {node}?",
  "Drained": "Vaciado",
  "Draining": "Vaciando",
  "Draining {node}…": "Vaciando {node}…",
  "Full": "Lleno",
  "In service": "En servicio",
  "Isolated": "Aislado",
  "Its accounts will move to other nodes without losing data. It won't accept accounts until you return it to service.":
    "Sus cuentas pasarán a otros nodos sin perder datos. No aceptará cuentas hasta que lo vuelvas a poner en servicio.",
  "Loading cluster status…": "Cargando el estado del clúster…",
  "No activity since you opened this page. Account moves and failovers will appear here.":
    "No hubo actividad desde que abriste esta página. Aquí aparecerán las reasignaciones de cuentas y las fallas de nodos.",
  "Problems": "Problemas",
  "Resting": "En pausa",
  "Return to service": "Poner en servicio",
  "Share of accounts on {node}": "Proporción de cuentas en {node}",
  "The cluster is healthy. Nodes: {nodes}. Running accounts: {n}.":
    "El clúster funciona correctamente. Nodos: {nodes}. Cuentas activas: {n}.",
  "{node} can't reach WhatsApp: {why}": "{node} no puede conectarse a WhatsApp: {why}",
  "{node} can't reach etcd": "{node} no puede conectarse a etcd",
  "{node} is back in service.": "{node} volvió a estar en servicio.",
  "{node} is back up": "{node} volvió a estar disponible",
  "{node} is down": "{node} está fuera de servicio",
  "{node} is full": "{node} está lleno",
  "{node} is resting after repeated lease losses": "{node} está en pausa tras perder su concesión varias veces",
  "{node} joined the cluster": "{node} se unió al clúster",
  "{node} left the cluster": "{node} salió del clúster",

  // Troubleshooting advice
  "A backup was restored, or --store points to a former primary. Correct --store, or accept the backup.":
    "Se restauró una copia de seguridad o --store apunta a un primario anterior. Corrige --store o acepta la copia.",
  "Check --etcd and --store first. If they are correct, start a new generation.":
    "Revisa primero --etcd y --store. Si son correctos, inicia una nueva generación.",
  "Check the connection from this machine to web.whatsapp.com on port 443, or to --proxy.":
    "Revisa la conexión de este servidor a web.whatsapp.com en el puerto 443, o a --proxy.",
  "It accepts no accounts for a minute, and for longer after each further loss. Check the node's load and its connection to etcd.":
    "No acepta cuentas durante un minuto, o más tras cada nueva pérdida. Revisa la carga del nodo y su conexión a etcd.",
  "Its accounts keep running, but it can't take over others. If this affects all nodes, failover stops working.":
    "Sus cuentas siguen funcionando, pero no puede asumir otras. Si afecta a todos los nodos, no habrá conmutación por error.",
  "Neither etcd nor the database confirms the node's lease, so it has stopped its accounts. It resumes automatically.":
    "El nodo detuvo sus cuentas porque ni etcd ni la base de datos confirman su concesión. Se reanudará automáticamente.",
  "Raise the limit or add nodes.": "Aumenta el límite o agrega nodos.",
  "Repair etcd. The log and /cluster show the cause.": "Repara etcd. El registro y /cluster muestran la causa.",
  "Requests for new accounts return 503 immediately. The node retries at least every 5 s.":
    "Las solicitudes de cuentas nuevas reciben un 503 de inmediato. El nodo reintenta al menos cada 5 s.",
  "The database is read-only or full, or its synchronous standby is down. Sending resumes when it accepts writes again.":
    "La base de datos está llena, es de solo lectura o perdió su réplica síncrona. Los envíos se reanudarán cuando acepte escrituras.",
  "The node checks for a newer version every 10 minutes and on SIGHUP.":
    "El nodo busca una versión más reciente cada 10 minutos y al recibir SIGHUP.",
  "The node is more than one TLS step away from the other nodes, or trusts a different CA.":
    "La configuración TLS del nodo difiere en más de un paso de la de los demás, o el nodo confía en otra CA.",
  "The password is wrong. Correct the password file. The node reads it again at each login.":
    "La contraseña es incorrecta. Corrige el archivo de la contraseña. El nodo lo vuelve a leer en cada inicio de sesión.",
  "The process, its machine or the network has failed. Other nodes take over its accounts within seconds.":
    "Falló el proceso, su servidor o la red. Otros nodos asumen sus cuentas en segundos.",
  "Two nodes have the same --node-name. Rename one.": "Dos nodos tienen el mismo --node-name. Cambia el nombre de uno.",
};
