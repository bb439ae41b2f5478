export default {
  "A number from another country needs + and its country code.": "Un número de otro país necesita + y su código de país.",
  "Actions": "Acciones",
  "Add numbers": "Agregar números",
  "Add to the list": "Agregar a la lista",
  "Added by you": "Agregado por ti",
  "Added: {added}. Already listed: {listed}.": "Agregados: {added}. Ya estaban: {listed}.",
  "Check a full number": "Consultar un número completo",
  "Close": "Cerrar",
  "Hidden number": "Número oculto",
  "No one has opted out": "Nadie se dio de baja",
  "Numbers that may protect nobody: {n}": "Números que quizá no protejan a nadie: {n}",
  "One per line. You can paste a column from a spreadsheet.": "Uno por línea. Puedes pegar una columna de una hoja de cálculo.",
  "Opt-out removed.": "Se quitó la baja.",
  "Opt-outs": "Bajas",
  "People on this list get no messages from this account.": "Las personas de esta lista no reciben mensajes de esta cuenta.",
  "Phone number": "Número de teléfono",
  "Phone numbers": "Números de teléfono",
  "Remove opt-out": "Quitar la baja",
  "Remove {name}": "Quitar a {name}",
  "Remove {name} from the list?": "¿Quitar a {name} de la lista?",
  "Since|optout": "Desde",
  "Some people may still get messages.": "Algunas personas podrían seguir recibiendo mensajes.",
  "Source": "Origen",
  "The account can then write to this person again. Do this only if they have asked for it.":
    "La cuenta podrá volver a escribirle a esta persona. Hazlo solo si te lo pidió.",
  "The lines that remain aren't valid numbers. Check their country code, or start them with +.":
    "Las líneas que quedan no son números válidos. Revisa el código de país, o empiézalas con +.",
  "They are on the list. If one is wrong, correct it, and add it again.":
    "Están en la lista. Si alguno está mal, corrígelo y agrégalo de nuevo.",
  "This number isn't on the list": "Este número no está en la lista",
  "Which number do you mean?": "¿A qué número te refieres?",
  "Wrote a keyword": "Escribió una palabra clave",
  "{input} is stored as {phone}.": "{input} se guardó como {phone}.",
  "The account has chats with people who hide their number, and can't tell whether they are on this list.":
    "La cuenta tiene chats con personas que ocultan su número, y no puede saber si están en esta lista.",
  "To protect such a chat, add its number alone while the account is READY, or add its LID":
    "Para proteger uno de esos chats, hay que agregar solo su número con la cuenta conectada, o agregar su LID.",
  "is not a valid number, so this entry may protect nobody; check its country code and area code":
    "no es un número válido, así que quizá no proteja a nadie. Conviene revisar el código de país y el de área.",
  "The first digits were read as a country code; pass default_country if they are an area code":
    "Los primeros dígitos se leyeron como código de país. Si son un código de área, hay que indicar el país.",
};
