// Brazilian Portuguese translations, keyed by the English text.
export default {
  "A number from another country needs + and its country code.": "Um número de outro país precisa de + e do código do país.",
  "Actions": "Ações",
  "Add numbers": "Adicionar números",
  "Add to the list": "Adicionar à lista",
  "Added by you": "Adicionado por você",
  "Added: {added}. Already listed: {listed}.": "Adicionados: {added}. Já estavam na lista: {listed}.",
  "Check a full number": "Consultar um número completo",
  "Close": "Fechar",
  "Hidden number": "Número oculto",
  "No one has opted out": "Ninguém se descadastrou",
  "Numbers that may protect nobody: {n}": "Números que talvez não protejam ninguém: {n}",
  "One per line. You can paste a column from a spreadsheet.": "Um por linha. Você pode colar uma coluna de uma planilha.",
  "Opt-out removed.": "Descadastro removido.",
  "Opt-outs": "Descadastros",
  "People on this list get no messages from this account.": "Quem está nesta lista não recebe mensagens desta conta.",
  "Phone number": "Número de telefone",
  "Phone numbers": "Números de telefone",
  "Remove opt-out": "Remover descadastro",
  "Remove {name}": "Remover {name}",
  "Remove {name} from the list?": "Remover {name} da lista?",
  "Since|optout": "Desde",
  "Some people may still get messages.": "Algumas pessoas ainda podem receber mensagens.",
  "Source": "Origem",
  "The account can then write to this person again. Do this only if they have asked for it.":
    "A conta poderá voltar a escrever para esta pessoa. Só faça isso se ela tiver pedido.",
  "The lines that remain aren't valid numbers. Check their country code, or start them with +.":
    "As linhas que restaram não são números válidos. Confira o código do país ou comece com +.",
  "They are on the list. If one is wrong, correct it, and add it again.":
    "Eles estão na lista. Se algum estiver errado, corrija e adicione de novo.",
  "This number isn't on the list": "Este número não está na lista",
  "Which number do you mean?": "Qual é o número certo?",
  "Wrote a keyword": "Enviou uma palavra-chave",
  "{input} is stored as {phone}.": "{input} foi salvo como {phone}.",
  "The account has chats with people who hide their number, and can't tell whether they are on this list.":
    "A conta tem conversas com pessoas que ocultam o número, e não consegue saber se elas estão nesta lista.",
  "To protect such a chat, add its number alone while the account is READY, or add its LID":
    "Para proteger uma dessas conversas, adicione só o número dela com a conta conectada, ou adicione o LID.",
  "is not a valid number, so this entry may protect nobody; check its country code and area code":
    "não é um número válido, então talvez não proteja ninguém. Confira o código do país e o DDD.",
  "The first digits were read as a country code; pass default_country if they are an area code":
    "Os primeiros dígitos foram lidos como código do país. Se forem um DDD, informe o país.",
};
