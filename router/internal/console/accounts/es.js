// Spanish translations, keyed by the English text.
export default {
  "Account": "Cuenta",
  "Account ID": "ID de cuenta",
  "Account {n} already exists. Choose another ID.": "La cuenta {n} ya existe. Elige otro ID.",
  "Accounts": "Cuentas",
  "Add account": "Agregar cuenta",
  "All|accounts": "Todas",
  "An ID of your choice, such as your own customer ID. It is not the phone number. API requests pass it in X-Cliente-Id.":
    "Un ID a tu elección, como el ID de tu cliente. No es el número de teléfono. Las solicitudes a la API lo envían en X-Cliente-Id.",
  "An account is one WhatsApp number. Add an account, and then link a phone to send and receive messages.":
    "Cada cuenta es un número de WhatsApp. Agrega una cuenta y vincula un teléfono para enviar y recibir mensajes.",
  "Continue": "Continuar",
  "ID {n}": "ID {n}",
  "Loading accounts…": "Cargando cuentas…",
  "Next": "Siguiente",
  "No accounts yet": "Aún no hay cuentas",
  "No matching accounts": "No hay cuentas que coincidan",
  "Node": "Nodo",
  "Open": "Abrir",
  "Pages": "Páginas",
  "Phone": "Teléfono",
  "Previous": "Anterior",
  "Search by name, phone or ID": "Buscar por nombre, teléfono o ID",
  "Show all accounts": "Mostrar todas las cuentas",
  "Status": "Estado",
  "Try another search or filter.": "Prueba con otra búsqueda u otro filtro.",
  "With problems": "Con problemas",
  "You link the phone in the next step.": "Vincularás el teléfono en el siguiente paso.",
  "Your API key can't list accounts. Enter an account's ID to open it.":
    "Tu clave de API no permite listar cuentas. Ingresa el ID de una cuenta para abrirla.",
  "{first} to {last} of {total}": "{first} a {last} de {total}",
};
