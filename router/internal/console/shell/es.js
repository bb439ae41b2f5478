// Spanish translations, keyed by the English text.
export default {
  "A key with the operator scope can't stay signed in. Clear the checkbox, or use another key.":
    "Una clave con el permiso operator no puede mantener la sesión iniciada. Desmarca la casilla o usa otra clave.",
  "API key": "Clave de API",
  "API keys": "Claves de API",
  "API reference": "Referencia de la API",
  "Account": "Cuenta",
  "Accounts": "Cuentas",
  "Ask your operator for a key, or use the node's admin key.": "Pide una clave a tu operador, o usa la clave de administrador del nodo.",
  "Audit log": "Auditoría",
  "Can't reach this node.": "No se puede conectar con este nodo.",
  "Cluster": "Clúster",
  "Find a number or a message": "Buscar un número o un mensaje",
  "Go to the start page": "Ir a la página de inicio",
  "Help for this page": "Ayuda de la página",
  "Keeps the key in this browser after you close the tab. Don't use it on a shared computer.":
    "Guarda la clave en este navegador después de cerrar la pestaña. No lo uses en un equipo compartido.",
  "Main navigation": "Navegación principal",
  "Manual": "Manual",
  "Menu": "Menú",
  "Number or message ID": "Número o ID de mensaje",
  "Overview": "Resumen",
  "Page not found": "Página no encontrada",
  "Sign in": "Iniciar sesión",
  "Sign out": "Salir",
  "Skip to content": "Saltar al contenido",
  "Stay signed in": "Mantener la sesión iniciada",
  "This API key is not valid. Check it, or ask your operator for a new one.":
    "Esta clave de API no es válida. Revísala o pide una nueva a tu operador.",
  "This page doesn't exist, or your API key doesn't allow it.": "Esta página no existe o tu clave de API no permite verla.",
  "Webhooks": "Webhooks",
  "What you see may be out of date. If the problem continues, open the console on another node.":
    "Lo que ves puede estar desactualizado. Si el problema continúa, abre la consola en otro nodo.",
  "Your API key is no longer valid. Sign in with another key.": "Tu clave de API ya no es válida. Inicia sesión con otra clave.",
  "Language": "Idioma",
  "Translated by an AI model.": "Traducido por un modelo de IA.",
};
