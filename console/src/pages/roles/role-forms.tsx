import { useState } from "preact/hooks";
import { go } from "../../lib/route";
import { identifier, literal } from "../../lib/sql";
import { Check, LabeledChoice, Text } from "../../parts/basics";
import { SqlForm } from "../../parts/sql-form";
import { attributes, type Role } from "./role";

/** These are the defaults of CREATE ROLE. */
const blank: Role = {
  oid: 0,
  name: "",
  connection_limit: -1,
  valid_until: null,
  rolcanlogin: false,
  rolsuper: false,
  rolcreatedb: false,
  rolcreaterole: false,
  rolreplication: false,
  rolbypassrls: false,
  rolinherit: true,
};

/** Only what has changed is written, because some options need a superuser even if they change nothing. */
function changedOptions(before: Role, after: Role): string[] {
  const flags = attributes
    .filter(({ key }) => before[key] !== after[key])
    .map(({ key, keyword }) => (after[key] ? keyword : `no${keyword}`));
  if (before.connection_limit !== after.connection_limit) flags.push(`connection limit ${after.connection_limit}`);
  if (before.valid_until !== after.valid_until) flags.push(`valid until ${literal(after.valid_until ?? "infinity")}`);
  return flags;
}

/** Creates a role, or changes `role`. */
export function RoleForm({ role, onClose }: { role?: Role; onClose(): void }) {
  const [edited, setEdited] = useState(role ?? { ...blank, rolcanlogin: true });
  const [password, setPassword] = useState("");
  const change = (part: Partial<Role>) => setEdited({ ...edited, ...part });
  function statementsWith(passwordText: string): string[] {
    const options = [...changedOptions(role ?? blank, edited), ...(password ? [`password ${literal(passwordText)}`] : [])];
    if (role ? options.length === 0 : !edited.name) return [];
    return [[role ? "alter role" : "create role", identifier(edited.name), ...options].join(" ")];
  }
  return (
    <SqlForm
      title={role ? `Change ${role.name}` : "New role"}
      statements={statementsWith(password)}
      shown={statementsWith("***")}
      verb={role ? "Change role" : "Create role"}
      done={`The role ${edited.name} was ${role ? "changed" : "created"}.`}
      onDone={() => go("roles", { role: edited.name })}
      onClose={onClose}
    >
      <div class="row">
        {!role && <Text label="Name" required value={edited.name} onChange={(name) => change({ name })} />}
        <Text
          label="Password"
          type="password"
          placeholder={role ? "unchanged" : "none"}
          value={password}
          onChange={setPassword}
        />
      </div>
      <div class="options">
        {attributes.map(({ key, text }) => (
          <Check key={key} label={text} value={edited[key]} onChange={(value) => change({ [key]: value })} />
        ))}
      </div>
      <div class="row">
        <Text
          label="Connection limit"
          type="number"
          placeholder="none"
          value={edited.connection_limit < 0 ? "" : String(edited.connection_limit)}
          onChange={(text) => change({ connection_limit: text ? Number(text) : -1 })}
        />
        <Text
          label="Password valid until"
          placeholder="no end"
          value={edited.valid_until ?? ""}
          onChange={(text) => change({ valid_until: text || null })}
        />
      </div>
      {password && role && (
        <p class="note warn">A new password ends the role's console sessions, including yours if it is your role.</p>
      )}
    </SqlForm>
  );
}

export function MembershipForm({ member, candidates, onClose }: { member: Role; candidates: Role[]; onClose(): void }) {
  const [role, setRole] = useState("");
  const [isAdmin, setAdmin] = useState(false);
  return (
    <SqlForm
      title={`Make ${member.name} a member of a role`}
      statements={role ? [`grant ${identifier(role)} to ${identifier(member.name)}${isAdmin ? " with admin option" : ""}`] : []}
      verb="Grant role"
      done={`${member.name} is now a member of ${role}.`}
      onClose={onClose}
    >
      <LabeledChoice
        label="Role"
        value={role}
        onChange={setRole}
        options={[["", "Choose a role…"], ...candidates.map(({ name }): [string, string] => [name, name])]}
      />
      <Check label="May grant this role to others" value={isAdmin} onChange={setAdmin} />
    </SqlForm>
  );
}
