// Brazilian Portuguese translations, keyed by the English text.
export default {
  "A key with the operator scope can't stay signed in. Clear the checkbox, or use another key.":
    "Uma chave com o escopo operator não pode manter a sessão aberta. Desmarque a opção ou use outra chave.",
  "API key": "Chave de API",
  "API keys": "Chaves de API",
  "API reference": "Referência da API",
  "Account": "Conta",
  "Accounts": "Contas",
  "Ask your operator for a key, or use the node's admin key.": "Peça uma chave ao seu operador ou use a chave de administrador do nó.",
  "Audit log": "Auditoria",
  "Can't reach this node.": "Não é possível acessar este nó.",
  "Cluster": "Cluster",
  "Find a number or a message": "Buscar um número ou uma mensagem",
  "Go to the start page": "Ir para a página inicial",
  "Help for this page": "Ajuda desta página",
  "Keeps the key in this browser after you close the tab. Don't use it on a shared computer.":
    "Guarda a chave neste navegador depois que você fecha a aba. Não use em um computador compartilhado.",
  "Main navigation": "Navegação principal",
  "Manual": "Manual",
  "Menu": "Menu",
  "Number or message ID": "Número ou ID",
  "Overview": "Visão geral",
  "Page not found": "Página não encontrada",
  "Sign in": "Entrar",
  "Sign out": "Sair",
  "Skip to content": "Pular para o conteúdo",
  "Stay signed in": "Manter sessão aberta",
  "This API key is not valid. Check it, or ask your operator for a new one.":
    "Esta chave de API não é válida. Confira a chave ou peça uma nova ao seu operador.",
  "This page doesn't exist, or your API key doesn't allow it.": "Esta página não existe, ou sua chave de API não dá acesso a ela.",
  "Webhooks": "Webhooks",
  "What you see may be out of date. If the problem continues, open the console on another node.":
    "O que você vê pode estar desatualizado. Se o problema continuar, abra o console em outro nó.",
  "Your API key is no longer valid. Sign in with another key.": "Sua chave de API não é mais válida. Entre com outra chave.",
  "Language": "Idioma",
  "Translated by an AI model.": "Traduzido por um modelo de IA.",
};
