// Brazilian Portuguese translations, keyed by the English text.
export default {
  "All cells are empty or hidden.": "Todas as células estão vazias ou ocultas.",
  "Part of the console couldn't be downloaded.": "Não foi possível baixar parte do console.",
  "Row {row} has a formula without a result. Open the file in a spreadsheet program, and save it again.":
    "A linha {row} tem uma fórmula sem resultado. Abra o arquivo em um editor de planilhas e salve de novo.",
  "Row {row} has a misplaced or unclosed quotation mark. Correct it, or paste the cells.":
    "A linha {row} tem aspas fora do lugar ou não fechadas. Corrija ou cole as células.",
  "Row {row} has more than {limit} columns. Paste only the columns that you need.":
    "A linha {row} tem mais de {limit} colunas. Cole só as colunas necessárias.",
  "Row {row} is beyond the limit of {limit} rows. Paste only the rows that you need.":
    "A linha {row} ultrapassa o limite de {limit} linhas. Cole só as linhas necessárias.",
  "Sheet “{sheet}”: {problem}": "Planilha “{sheet}”: {problem}",
  "The data is larger than {size} MB. Copy only the rows that you need.": "Os dados têm mais de {size} MB. Copie só as linhas necessárias.",
  "The file has a password. Save a copy without it, or paste the cells.":
    "O arquivo tem senha. Salve uma cópia sem senha ou cole as células.",
  "The file is damaged or isn't a spreadsheet. Save it again as .xlsx or CSV, or paste the cells.":
    "O arquivo está corrompido ou não é uma planilha. Salve de novo como .xlsx ou CSV, ou cole as células.",
  "The file isn't text in a known encoding. Save it as .xlsx or CSV UTF-8, or paste the cells.":
    "O arquivo não é um texto em codificação conhecida. Salve como .xlsx ou CSV UTF-8, ou cole as células.",
  "The file's format is {format}. Save it as .xlsx or CSV, or paste the cells.":
    "O formato do arquivo é {format}. Salve como .xlsx ou CSV, ou cole as células.",
  "Unpacked, the file is larger than {size} MB. Paste only the rows that you need.":
    "Descompactado, o arquivo tem mais de {size} MB. Cole só as linhas necessárias.",
};
