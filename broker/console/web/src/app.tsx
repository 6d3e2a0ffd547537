import {
  Funnel,
  Gauge,
  GitCommitHorizontal,
  KeyRound,
  Languages,
  Layers,
  LogIn,
  LogOut,
  type LucideIcon,
  Mail,
  MailX,
  Menu,
  Moon,
  Orbit,
  Pause,
  Play,
  SlidersHorizontal,
  Stethoscope,
  Sun,
  Table2,
  Timer,
  Users,
} from "lucide-preact";
import type { ComponentChildren as Children, ComponentType } from "preact";
import { useErrorBoundary, useLayoutEffect, useRef, useState } from "preact/hooks";
import { SESSION_ENDED, send } from "./api/client";
import { EVERY_MS, PausedContext, SessionContext, useAction, useApi, useSession } from "./api/hooks";
import type { Session } from "./api/types";
import { DialogProvider } from "./components/dialog";
import { useLateFailures } from "./components/late-failures";
import { Badge, Heading, Loaded, Notice, Problem } from "./components/layout";
import { type Phrase, t } from "./i18n/text";
import { DeadLettersOfGroup, DeadLettersPage } from "./pages/dead-letters";
import { DoctorPage } from "./pages/doctor";
import { GroupPage, GroupsPage } from "./pages/groups";
import { Brand, Login } from "./pages/login";
import { MessagePage } from "./pages/message";
import { MessagesPage } from "./pages/messages";
import { OverviewPage } from "./pages/overview";
import { QuotasPage } from "./pages/quotas";
import { RingsPage } from "./pages/rings";
import { SettingsPage } from "./pages/settings";
import { TablePage, TablesPage } from "./pages/tables";
import { TopicPage, TopicsPage } from "./pages/topics";
import { UsersPage } from "./pages/users";
import { TimerPage, TimersPage, TransactionPage, TransactionsPage } from "./pages/waiting";
import { usePreferences } from "./preferences";
import { href, pageId, useRoute } from "./route";

/** An entry of the menu, with its pages at `#/path` and `#/path/name`. */
interface Section {
  path: string;
  title: Phrase;
  Icon: LucideIcon;
  Index: ComponentType<{ name?: undefined }>;
  Details?: ComponentType<{ name: string }>;
}

const SECTIONS: Section[] = [
  { path: "", title: "Overview", Icon: Gauge, Index: OverviewPage },
  { path: "rings", title: "Rings", Icon: Orbit, Index: RingsPage, Details: RingsPage },
  { path: "doctor", title: "Doctor", Icon: Stethoscope, Index: DoctorPage },
  { path: "topics", title: "Topics", Icon: Layers, Index: TopicsPage, Details: TopicPage },
  { path: "tables", title: "Tables", Icon: Table2, Index: TablesPage, Details: TablePage },
  { path: "groups", title: "Groups", Icon: Users, Index: GroupsPage, Details: GroupPage },
  { path: "messages", title: "Messages", Icon: Mail, Index: MessagesPage, Details: MessagePage },
  { path: "dead-letters", title: "Dead letters", Icon: MailX, Index: DeadLettersPage, Details: DeadLettersOfGroup },
  { path: "timers", title: "Timed messages", Icon: Timer, Index: TimersPage, Details: TimerPage },
  {
    path: "transactions",
    title: "Open transactions",
    Icon: GitCommitHorizontal,
    Index: TransactionsPage,
    Details: TransactionPage,
  },
  { path: "users", title: "Users", Icon: KeyRound, Index: UsersPage, Details: UsersPage },
  { path: "quotas", title: "Quotas", Icon: Funnel, Index: QuotasPage },
  { path: "settings", title: "Settings", Icon: SlidersHorizontal, Index: SettingsPage },
];

export function App() {
  const preferences = usePreferences();
  const [session, setSession] = useState<Session | null>(null);
  const [loggingIn, setLoggingIn] = useState(false);
  const failures = useLateFailures(session);
  useLayoutEffect(() => {
    const forget = () => setSession(null);
    addEventListener(SESSION_ENDED, forget);
    return () => removeEventListener(SESSION_ENDED, forget);
  }, []);
  function begin(next: Session) {
    setSession(next);
    setLoggingIn(false);
  }
  const tools = <PreferenceButtons {...preferences} />;
  if (!session) return <Connecting onSession={setSession} />;
  if (loggingIn || !session.mayRead)
    return (
      <Login session={session} onSession={begin}>
        {tools}
      </Login>
    );
  return (
    <SessionContext.Provider value={session}>
      <Shell notices={failures}>
        {tools}
        <SessionButton onLogIn={() => setLoggingIn(true)} onSession={begin} />
      </Shell>
    </SessionContext.Provider>
  );
}

function Connecting({ onSession }: { onSession: (session: Session) => void }) {
  const session = useApi<Session>("session", {}, EVERY_MS.statistics);
  useLayoutEffect(() => session.response && onSession(session.response.data), [session.response, onSession]);
  return (
    <main class="login">
      <Loaded from={session}>{() => null}</Loaded>
    </main>
  );
}

function PreferenceButtons({ language, theme, choose }: ReturnType<typeof usePreferences>) {
  const other = language === "en" ? "zh-CN" : "en";
  const dark = theme === "dark";
  return (
    <>
      <button type="button" lang={other} onClick={() => choose("language", other)}>
        <Languages />
        {other === "en" ? "English" : "中文"}
      </button>
      <button type="button" onClick={() => choose("theme", dark ? "light" : "dark")}>
        {dark ? <Sun /> : <Moon />}
        {t(dark ? "Light theme" : "Dark theme")}
      </button>
    </>
  );
}

function SessionButton({ onLogIn, onSession }: { onLogIn: () => void; onSession: (session: Session) => void }) {
  const { run, error } = useAction();
  const { loggedIn, authenticatedBy } = useSession();
  const logOut = () => run(async () => onSession((await send<Session>("DELETE", "session")).data));
  if (authenticatedBy === "proxy") return null;
  return (
    <>
      <button type="button" onClick={loggedIn ? logOut : onLogIn}>
        {loggedIn ? <LogOut /> : <LogIn />}
        {t(loggedIn ? "Log out" : "Log in")}
      </button>
      <Problem error={error} />
    </>
  );
}

function Shell({ notices, children }: { notices: Children; children: Children }) {
  const route = useRoute();
  const { path } = route;
  const { cluster, node, user, proxyUser, mayChange, mayOperate } = useSession();
  const [paused, setPaused] = useState(false);
  const [menuOpen, setMenuOpen] = useState(false);
  const main = useRef<HTMLElement>(null);
  const page = pageId(route);
  const shown = useRef(page);
  useLayoutEffect(() => {
    // As after loading a document, keyboards and screen readers start at the top of the new page.
    if (shown.current === page) return;
    shown.current = page;
    setMenuOpen(false);
    main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [page]);
  const section = SECTIONS.find((each) => each.path === (path[0] ?? ""));
  return (
    <div class="shell">
      <header>
        <div class={menuOpen ? "sidebar" : "sidebar folded"}>
          <button type="button" class="skip" onClick={() => main.current?.focus()}>
            {t("Skip to the content")}
          </button>
          <Brand />
          <button type="button" class="menu" aria-expanded={menuOpen} onClick={() => setMenuOpen(!menuOpen)}>
            <Menu />
            {t("Menu")}
          </button>
          <nav aria-label={t("Pages")}>
            {SECTIONS.map((each) => (
              <a key={each.path} href={href([each.path])} aria-current={each === section ? "page" : undefined}>
                <each.Icon />
                {t(each.title)}
              </a>
            ))}
          </nav>
          <div class="tools">
            <button type="button" onClick={() => setPaused(!paused)}>
              {paused ? <Play /> : <Pause />}
              {t(paused ? "Resume updates" : "Pause updates")}
            </button>
            {children}
          </div>
          <div class="identity">
            <p>
              <strong>{user}</strong> {!mayChange && !mayOperate && <Badge tone="neutral">{t("Read-only")}</Badge>}
            </p>
            {proxyUser && <small>{t("Signed in as {name}", { name: proxyUser })}</small>}
            <small>{t("Cluster {cluster}", { cluster })}</small>
            <small>{t("Served by node {node}", { node })}</small>
          </div>
        </div>
      </header>
      <main ref={main} tabIndex={-1}>
        {notices}
        {paused && (
          <Notice tone="info" role="status">
            {t("Updates are paused.")}
          </Notice>
        )}
        <PausedContext.Provider value={paused}>
          <Content key={page} section={section} path={path} />
        </PausedContext.Provider>
      </main>
    </div>
  );
}

function Content({ section, path }: { section?: Section; path: string[] }) {
  const [error] = useErrorBoundary((thrown) => reportError(thrown));
  const [, name, ...rest] = path;
  if (error)
    return (
      <>
        <Heading title={t("This page has failed")} />
        <Problem error={error} />
      </>
    );
  const content = name
    ? section?.Details && rest.length === 0 && <section.Details name={name} />
    : section && <section.Index />;
  if (content) return <DialogProvider>{content}</DialogProvider>;
  return (
    <>
      <Heading title={t("Page not found")} />
      <Notice tone="warn">{t("There is no page {path}. The menu has all pages.", { path: path.join("/") })}</Notice>
    </>
  );
}
