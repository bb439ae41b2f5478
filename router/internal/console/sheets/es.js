export default {
  "All cells are empty or hidden.": "Todas las celdas están vacías u ocultas.",
  "Part of the console couldn't be downloaded.": "No se pudo descargar una parte de la consola.",
  "Row {row} has a formula without a result. Open the file in a spreadsheet program, and save it again.":
    "La fila {row} tiene una fórmula sin resultado. Abre el archivo en un programa de hojas de cálculo y vuelve a guardarlo.",
  "Row {row} has a misplaced or unclosed quotation mark. Correct it, or paste the cells.":
    "La fila {row} tiene comillas mal ubicadas o sin cerrar. Corrígelas o pega las celdas.",
  "Row {row} has more than {limit} columns. Paste only the columns that you need.":
    "La fila {row} tiene más de {limit} columnas. Pega solo las columnas que necesitas.",
  "Row {row} is beyond the limit of {limit} rows. Paste only the rows that you need.":
    "La fila {row} supera el límite de {limit} filas. Pega solo las filas que necesitas.",
  "Sheet “{sheet}”: {problem}": "Hoja «{sheet}»: {problem}",
  "The data is larger than {size} MB. Copy only the rows that you need.":
    "Los datos superan los {size} MB. Copia solo las filas que necesitas.",
  "The file has a password. Save a copy without it, or paste the cells.":
    "El archivo tiene contraseña. Guarda una copia sin ella o pega las celdas.",
  "The file is damaged or isn't a spreadsheet. Save it again as .xlsx or CSV, or paste the cells.":
    "El archivo está dañado o no es una hoja de cálculo. Vuelve a guardarlo como .xlsx o CSV, o pega las celdas.",
  "The file isn't text in a known encoding. Save it as .xlsx or CSV UTF-8, or paste the cells.":
    "El archivo no es texto con una codificación conocida. Guárdalo como .xlsx o CSV UTF-8, o pega las celdas.",
  "The file's format is {format}. Save it as .xlsx or CSV, or paste the cells.":
    "El formato del archivo es {format}. Guárdalo como .xlsx o CSV, o pega las celdas.",
  "Unpacked, the file is larger than {size} MB. Paste only the rows that you need.":
    "Descomprimido, el archivo supera los {size} MB. Pega solo las filas que necesitas.",
};
