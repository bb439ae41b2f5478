// The components that all views are built from.
export {Icon} from "./icons.js";
export {Button, CopyButton, Secret} from "./buttons.js";
export {Checkbox, Field, Form, SearchInput, Segmented} from "./forms.js";
export {Avatar, Badge, Card, Facts, Notice, PageHeader, Tabs, Time} from "./layout.js";
export {Menu} from "./menu.js";
export {Dialog, confirm} from "./dialog.js";
export {Async, Empty, ErrorState, Loading} from "./states.js";
export {LoadMore, Table} from "./table.js";
export {attempt, toast} from "./toast.js";
