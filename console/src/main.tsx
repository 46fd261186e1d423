// The console. Start with frame/pages.ts, which lists the pages; lib/ talks to the server, parts/ is what pages share.
import { render } from "preact";
import { Frame } from "./frame/frame";
import { LoginPage } from "./frame/login";
import { login } from "./lib/login";

const Console = () => (login.value ? <Frame who={login.value} /> : <LoginPage />);
render(<Console />, document.getElementById("console") ?? document.body);
