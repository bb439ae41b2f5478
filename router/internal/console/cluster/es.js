// The Spanish texts of the cluster view.
export default {
  "Safeguards": "Protecciones",
  "A backup was restored, or --store points to a former primary. Correct --store, or accept the backup.":
    "Se restauró una copia de seguridad o --store apunta a un primario anterior. Corrige --store o acepta la copia.",
  "A feature that needs a later release has been used. The audit log shows which.":
    "Se usó una función que requiere una versión posterior. El registro de auditoría indica cuál.",
  "A rollback to {release} is no longer possible.": "Ya no se puede volver a la versión {release}.",
  "A rollback to {release} is possible.": "Se puede volver a la versión {release}.",
  "Accounts": "Cuentas",
  "Actions": "Acciones",
  "Activity": "Actividad",
  "Can't check for missing nodes.": "No se puede comprobar si faltan nodos.",
  "Check --etcd and --store first. If the database was restored, accept the backup. Otherwise start a new generation.":
    "Revisa primero --etcd y --store. Si se restauró la base de datos, acepta la copia. Si no, inicia una nueva generación.",
  "Check the connection from this machine to web.whatsapp.com on port 443, or to --proxy.":
    "Revisa la conexión de este servidor a web.whatsapp.com en el puerto 443, o a --proxy.",
  "Cluster": "Clúster",
  "Dismiss {node}?": "¿Descartar {node}?",
  "Dismiss|node": "Descartar",
  "Do this if the node won't return. It will no longer be reported as down. If it starts again, it rejoins the cluster.":
    "Hazlo si el nodo no va a volver. Ya no aparecerá como fuera de servicio. Si vuelve a iniciarse, se unirá al clúster.",
  "Down": "Fuera de servicio",
  "Drain": "Vaciar",
  "Drain {node}?": "¿Vaciar {node}?",
  "Drained": "Vaciado",
  "Draining": "Vaciando",
  "Draining {node}…": "Vaciando {node}…",
  "Features that would prevent it are rejected until all nodes run without --keep-rollback.":
    "Las funciones que lo impedirían se rechazan hasta que todos los nodos se ejecuten sin --keep-rollback.",
  "Full": "Lleno",
  "If it starts again, it won't accept accounts until you return it to service.":
    "Si vuelve a iniciarse, no aceptará cuentas hasta que lo vuelvas a poner en servicio.",
  "Impaired": "Con fallas",
  "In service": "En servicio",
  "Its accounts keep running, but it can't take over others. If this affects all nodes, failover stops working.":
    "Sus cuentas siguen funcionando, pero no puede asumir otras. Si afecta a todos los nodos, no habrá conmutación por error.",
  "Its accounts will move to other nodes without losing data. It won't accept accounts until you return it to service.":
    "Sus cuentas pasarán a otros nodos sin perder datos. No aceptará cuentas hasta que lo vuelvas a poner en servicio.",
  "Last good backup: {time}.": "Última copia de seguridad correcta: {time}.",
  "Last seen": "Visto por última vez",
  "Last trial restore: {time}": "Última restauración de prueba: {time}",
  "Losing a machine now could stop all accounts or lose data.":
    "Perder un servidor ahora podría detener todas las cuentas o causar una pérdida de datos.",
  "Neither etcd nor the database confirms the node's lease, so it has stopped its accounts. It resumes automatically.":
    "El nodo detuvo sus cuentas porque ni etcd ni la base de datos confirman su concesión. Se reanudará automáticamente.",
  "No trial restore has succeeded yet.": "Aún no se completó ninguna restauración de prueba.",
  "Node": "Nodo",
  "Nodes": "Nodos",
  "Nodes that join, fail or are drained will appear here.": "Aquí aparecerán los nodos que se unan, fallen o se vacíen.",
  "Nodes: {nodes}. Running accounts: {accounts}.": "Nodos: {nodes}. Cuentas activas: {accounts}.",
  "Put the key file back from your copy before the node stops.":
    "Repón el archivo de claves desde tu copia antes de que el nodo se detenga.",
  "Raise the limit or add nodes.": "Aumenta el límite o agrega nodos.",
  "Read the backup container's log, and check the bucket and the volume's free space.":
    "Lee el registro del contenedor de copias y revisa el bucket y el espacio libre del volumen.",
  "Redundancy is lost": "Se perdió la redundancia",
  "Redundancy is unknown.": "Se desconoce si hay redundancia.",
  "Redundancy needs attention.": "La redundancia requiere atención.",
  "Repair etcd. The log and /cluster show the cause.": "Repara etcd. El registro y /cluster muestran la causa.",
  "Requests for new accounts return 503 immediately. The node retries at least every 5 s.":
    "Las solicitudes de cuentas nuevas reciben un 503 de inmediato. El nodo reintenta al menos cada 5 s.",
  "Resting": "En pausa",
  "Return to service": "Poner en servicio",
  "Share of accounts on {node}": "Proporción de cuentas en {node}",
  "State": "Estado",
  "The cluster can lose any one machine.": "El clúster tolera la pérdida de cualquiera de sus servidores.",
  "The cluster is healthy.": "El clúster funciona correctamente.",
  "The cluster's status is unknown.": "Se desconoce el estado del clúster.",
  "The database didn't respond.": "La base de datos no respondió.",
  "The database hides its replication, or this node is starting.":
    "La base de datos oculta su replicación o este nodo se está iniciando.",
  "The database is down, read-only or full, or its synchronous standby is down. Sending resumes when it accepts writes again.":
    "La base de datos está caída o llena, es de solo lectura o perdió su réplica síncrona. Los envíos seguirán cuando acepte escrituras.",
  "The drain was undone.": "Se deshizo el vaciado.",
  "The node checks for a newer version every 10 minutes and on SIGHUP.":
    "El nodo busca una versión más reciente cada 10 minutos y al recibir SIGHUP.",
  "The node is more than one TLS step away from the other nodes, or trusts a different CA.":
    "La configuración TLS del nodo difiere en más de un paso de la de los demás, o el nodo confía en otra CA.",
  "The nodes that run your accounts.": "Los nodos que ejecutan tus cuentas.",
  "The password is wrong. Correct the password file. The node reads it again at each login.":
    "La contraseña es incorrecta. Corrige el archivo de la contraseña. El nodo lo vuelve a leer en cada inicio de sesión.",
  "The process, its machine or the network has failed. Other nodes take over its accounts within seconds.":
    "Falló el proceso, su servidor o la red. Otros nodos asumen sus cuentas en segundos.",
  "There is no good backup yet.": "Aún no hay una copia de seguridad correcta.",
  "This node": "Este nodo",
  "This node isn't responding, so what you see may be out of date.":
    "Este nodo no responde, así que lo que ves puede estar desactualizado.",
  "This setup wouldn't survive the loss of a machine.": "Esta instalación no toleraría la pérdida de un servidor.",
  "Times run from the failure until the last account had reconnected to WhatsApp.":
    "Los tiempos van desde la falla hasta que la última cuenta se reconectó a WhatsApp.",
  "Two nodes have the same --node-name. Rename one.": "Dos nodos tienen el mismo --node-name. Cambia el nombre de uno.",
  "Using a feature that needs a later release ends that. To reject such features, start the nodes with --keep-rollback.":
    "Usar una función que requiere una versión posterior lo impide. Para rechazar esas funciones, inicia los nodos con --keep-rollback.",
  "Version": "Versión",
  "accounts connected at the last check: {back} of {accounts}": "cuentas conectadas en la última comprobación: {back} de {accounts}",
  "in {seconds}": "en {seconds}",
  "it ran no linked accounts": "no ejecutaba cuentas vinculadas",
  "its account was back {time}": "su cuenta volvió {time}",
  "its {accounts} accounts were back {time}": "sus {accounts} cuentas volvieron {time}",
  "only {back} of its {accounts} accounts came back, {time}": "solo se logró reconectar {back} de sus {accounts} cuentas, {time}",
  "within about {seconds}": "en unos {seconds} o menos",
  "{node} accepts no accounts for now": "{node} no acepta cuentas por ahora",
  "{node} can't reach WhatsApp": "{node} no puede conectarse a WhatsApp",
  "{node} can't reach WhatsApp: {why}": "{node} no puede conectarse a WhatsApp: {why}",
  "{node} can't reach etcd": "{node} no puede conectarse a etcd",
  "{node} can't write to its disk": "{node} no puede escribir en su disco",
  "{node} can't write to the database": "{node} no puede escribir en la base de datos",
  "{node} failed": "{node} falló",
  "{node} fails the health check “{check}”": "{node} no supera la comprobación de estado «{check}»",
  "{node} has a broken connection with other nodes": "{node} tiene problemas de conexión con otros nodos",
  "{node} has a different time than the database": "{node} tiene una hora distinta a la de la base de datos",
  "{node} has crashed repeatedly": "{node} se cayó varias veces",
  "A shorter retention isn't in force yet": "Una retención más corta aún no está en vigor",
  "{node} has different flags than other nodes": "{node} tiene opciones distintas a las de otros nodos",
  "{node} has just joined, has lost its lease repeatedly, or doesn't match the cluster. If this lasts, read its log.":
    "{node} acaba de unirse, perdió su concesión varias veces o no coincide con el clúster. Si esto persiste, lee su registro.",
  "{node} has no space for more files": "{node} no tiene espacio para más archivos",
  "{node} is back in service.": "{node} volvió a estar en servicio.",
  "{node} is overloaded": "{node} está sobrecargado",
  "{node} is close to GOMEMLIMIT": "{node} está cerca de GOMEMLIMIT",
  "{node} is down": "{node} está fuera de servicio",
  "{node} is full": "{node} está lleno",
  "{node} is not ready: {why}": "{node} no está listo: {why}",
  "{node} is short of memory": "{node} tiene poca memoria disponible",
  "{node} joined the cluster": "{node} se unió al clúster",
  "{node} left service after failing a health check": "{node} salió de servicio tras fallar una comprobación de estado",
  "{node} lost contact with the cluster": "{node} perdió el contacto con el clúster",
  "{node} returned to service": "{node} volvió a estar en servicio",
  "{node} shut down": "{node} se apagó",
  "{node} stopped accepting accounts": "{node} dejó de aceptar cuentas",
  "{node} was dismissed.": "Se descartó {node}.",
  "{node} was drained": "Se vació {node}",
};
