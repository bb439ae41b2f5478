// Spanish translations, keyed by the English text.
export default {
  "Account": "Cuenta",
  "Accounts": "Cuentas",
  "Chat": "Chat",
  "Disconnected accounts": "Cuentas desconectadas",
  "Enter a whole phone number or message ID. A number from another country than the account's needs its country code.":
    "Escribe un número o un ID de mensaje completo. Un número de un país distinto al de la cuenta necesita su código de país.",
  "Found in": "Aparece en",
  "Messages to these accounts appear only once they are connected.": "Los mensajes a estas cuentas aparecen solo cuando se conectan.",
  "More accounts match. Open an account to search in its inbox.":
    "Hay más cuentas que coinciden. Abre una cuenta para buscar en su bandeja.",
  "No results": "Sin resultados",
  "Opted out|item": "Se dio de baja",
  "Outbox": "Bandeja de salida",
  "Rejected sends": "Envíos rechazados",
  "Search results": "Resultados de la búsqueda",
  "Suspended accounts aren't searched.": "No se busca en las cuentas suspendidas.",
  "To find a name or words, search in an account's inbox.": "Para encontrar un nombre o palabras, busca en la bandeja de una cuenta.",
};
