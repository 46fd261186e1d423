import { useState } from "preact/hooks";
import { contains } from "../../lib/format";
import { type Action, useAction } from "../../lib/hooks";
import { login } from "../../lib/login";
import { go, link, route } from "../../lib/route";
import { identifier } from "../../lib/sql";
import { Badge, Card, Check, Pending, Progress, RowButton, Search } from "../../parts/basics";
import { confirm } from "../../parts/dialog";
import { List } from "../../parts/list";
import { Privileges } from "./privileges";
import { attributes, isPredefined, type Membership, type Role, useMemberships, useRoles } from "./role";
import { MembershipForm, RoleForm } from "./role-forms";

const RoleLink = ({ name }: { name: string }) => <a href={link("roles", { role: name })}>{name}</a>;

function AttributeBadges(role: Role) {
  const set = attributes.filter(({ key }) => role[key] && key !== "rolinherit");
  return (
    <span class="row">
      {set.map(({ key, text }) => (
        <Badge key={key} tone={key === "rolsuper" ? "warn" : key === "rolcanlogin" ? "good" : "accent"}>
          {text}
        </Badge>
      ))}
      {!role.rolcanlogin && <Badge>Cannot log in</Badge>}
      {!role.rolinherit && <Badge>Does not inherit</Badge>}
      {role.connection_limit >= 0 && <Badge>Connection limit {role.connection_limit}</Badge>}
      {role.valid_until && role.valid_until !== "infinity" && <Badge>Password valid until {role.valid_until}</Badge>}
    </span>
  );
}

/** Lists one side of the memberships: the roles that they are in, or their members. */
function Memberships({ rows, side, action }: { rows: Membership[]; side: "role" | "member"; action: Action }) {
  async function revoke({ role, member }: Membership) {
    const sql = `revoke ${identifier(role)} from ${identifier(member)}`;
    const question = {
      title: `Remove ${member} from ${role}?`,
      text: "The member loses the privileges of that role.",
      sql,
      verb: "Revoke role",
    };
    if (await confirm(question))
      await action.run((session) => session.transact([sql]).then(() => `${member} was removed from ${role}.`));
  }
  return (
    <List<Membership>
      of={{ rows }}
      empty={side === "role" ? "It is a member of no role." : "It has no members."}
      fields={[
        {
          title: "Role",
          kind: "wide",
          show: (row) => (
            <>
              <RoleLink name={row[side]} /> {row.is_admin && <Badge>admin option</Badge>}
            </>
          ),
        },
        {
          title: "Actions",
          kind: "number",
          show: (row) => <RowButton text="Revoke" of={`${row.role} from ${row.member}`} onClick={() => revoke(row)} />,
        },
      ]}
    />
  );
}

function OneRole({ role, roles, memberships }: { role: Role; roles: Role[]; memberships: Membership[] }) {
  const [dialog, setDialog] = useState<"change" | "join">();
  const action = useAction();
  const close = () => setDialog(undefined);
  const joined = memberships.filter(({ member }) => member === role.name);
  async function drop() {
    const sql = `drop role ${identifier(role.name)}`;
    const text = "The role and its memberships are deleted. This fails while it owns objects or has privileges.";
    if (!(await confirm({ title: `Drop the role ${role.name}?`, text, sql, verb: "Drop role" }))) return;
    await action.run(async (session) => {
      await session.result(sql);
      go("roles");
      return `The role ${role.name} was dropped.`;
    });
  }
  const button = (text: string, onClick: () => void) =>
    !isPredefined(role) && (
      <button type="button" onClick={onClick}>
        {text}
      </button>
    );
  return (
    <>
      <p>
        <a href={link("roles")}>← All roles</a>
      </p>
      <Progress of={action} />
      <Card
        title={role.name}
        tools={
          <>
            {button("Change…", () => setDialog("change"))}
            {button("Drop…", drop)}
          </>
        }
      >
        <div class="padded">
          <AttributeBadges {...role} />
        </div>
      </Card>
      <div class="columns">
        <Card title="Member of" tools={button("Add to a role…", () => setDialog("join"))}>
          <Memberships rows={joined} side="role" action={action} />
        </Card>
        <Card title="Members">
          <Memberships rows={memberships.filter((row) => row.role === role.name)} side="member" action={action} />
        </Card>
      </div>
      <Privileges role={role} action={action} />
      {dialog === "change" && <RoleForm role={role} onClose={close} />}
      {dialog === "join" && (
        <MembershipForm
          member={role}
          candidates={roles.filter((other) => other !== role && !joined.some((row) => row.role === other.name))}
          onClose={close}
        />
      )}
    </>
  );
}

function AllRoles({ roles, memberships }: { roles: Role[]; memberships: Membership[] }) {
  const [search, setSearch] = useState("");
  const [showsPredefined, setShowsPredefined] = useState(false);
  const [isCreating, setCreating] = useState(false);
  const names = (role: Role, own: "role" | "member", other: "role" | "member") =>
    memberships
      .filter((row) => row[own] === role.name)
      .map((row) => row[other])
      .join(", ");
  return (
    <Card
      title="Roles of all databases"
      tools={
        <>
          <Check label="Predefined roles" value={showsPredefined} onChange={setShowsPredefined} />
          <Search label="Filter roles" value={search} onChange={setSearch} />
          <button type="button" class="primary" onClick={() => setCreating(true)}>
            New role
          </button>
        </>
      }
    >
      <List<Role>
        of={{ rows: roles.filter((role) => (showsPredefined || !isPredefined(role)) && contains(role.name, search)) }}
        id={(row) => row.oid}
        empty="No roles match."
        fields={[
          { title: "Name", value: (row) => row.name, show: (row) => <RoleLink name={row.name} /> },
          { title: "Attributes", kind: "wide", show: AttributeBadges },
          { title: "Member of", value: (row) => names(row, "member", "role") },
          { title: "Members", value: (row) => names(row, "role", "member") },
        ]}
      />
      {isCreating && <RoleForm onClose={() => setCreating(false)} />}
    </Card>
  );
}

export default function Roles() {
  const [roles, memberships] = [useRoles(), useMemberships()];
  if (!roles.rows || !memberships.rows) return <Pending of={{ error: roles.error ?? memberships.error }} />;
  const own = roles.rows.find(({ name }) => name === login.value?.user);
  const chosen = roles.rows.find(({ name }) => name === route.value.query.get("role"));
  return (
    <>
      {!own?.rolsuper && !own?.rolcreaterole && (
        <p class="note">
          Your role cannot create or change other roles, which needs the CREATEROLE attribute. It can change its own password, and
          grant privileges on what it owns.
        </p>
      )}
      {chosen ? (
        <OneRole key={chosen.oid} role={chosen} roles={roles.rows} memberships={memberships.rows} />
      ) : (
        <AllRoles roles={roles.rows} memberships={memberships.rows} />
      )}
    </>
  );
}
