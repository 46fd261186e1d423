//! Tries the hosts one by one. The driver's own timeout ends with TCP's handshake, so a host that accepts and then
//! says nothing would hold it forever.

use std::pin::Pin;
use std::time::Duration;

use deadpool_postgres::Connect;
use tokio::task::JoinHandle;
use tokio_postgres::config::{Host, LoadBalanceHosts};
use tokio_postgres::{Client, Config, Error};

use crate::error::sqlstate_of;
use crate::rules::{Kind, kind_of};

pub(crate) struct EachHost<C>(pub C);

impl<C: Connect> Connect for EachHost<C> {
    fn connect(
        &self,
        config: &Config,
    ) -> Pin<Box<dyn Future<Output = Result<(Client, JoinHandle<()>), Error>> + Send + '_>> {
        let mut hosts: Vec<_> = (0..host_count(config)).map(|index| with_one_host(config, index)).collect();
        if config.get_load_balance_hosts() == LoadBalanceHosts::Random {
            fastrand::shuffle(&mut hosts);
        }
        Box::pin(async move {
            let mut failure = None;
            for host in hosts {
                match tokio::time::timeout(timeout_for_one(&host), self.0.connect(&host)).await {
                    Ok(Err(error)) if sqlstate_of(&error).map(kind_of) == Some(Kind::Unavailable) => {
                        failure = Some(error)
                    }
                    Ok(result) => return result,
                    Err(_silent) => {}
                }
            }
            match failure {
                Some(error) => Err(error),
                // Only the driver can make its errors. All were silent, so the pool's `timeout_for_all` is due.
                None => std::future::pending().await,
            }
        })
    }
}

pub(crate) fn timeout_for_all(config: &Config) -> Duration {
    timeout_for_one(config) * host_count(config) as u32
}

fn timeout_for_one(config: &Config) -> Duration {
    config.get_connect_timeout().copied().unwrap_or(Duration::from_secs(5))
}

fn host_count(config: &Config) -> usize {
    config.get_hosts().len().max(config.get_hostaddrs().len()).max(1)
}

/// Copies member by member, as a `Config` cannot forget a host.
fn with_one_host(all: &Config, index: usize) -> Config {
    let mut one = Config::new();
    all.get_hosts().get(index).map(|host| match host {
        Host::Tcp(name) => one.host(name),
        #[cfg(unix)]
        Host::Unix(path) => one.host_path(path),
    });
    all.get_hostaddrs().get(index).map(|address| one.hostaddr(*address));
    all.get_ports().get(index).or(all.get_ports().first()).map(|port| one.port(*port));
    all.get_user().map(|user| one.user(user));
    all.get_password().map(|password| one.password(password));
    all.get_dbname().map(|name| one.dbname(name));
    all.get_options().map(|options| one.options(options));
    all.get_application_name().map(|name| one.application_name(name));
    all.get_connect_timeout().map(|timeout| one.connect_timeout(*timeout));
    all.get_tcp_user_timeout().map(|timeout| one.tcp_user_timeout(*timeout));
    all.get_keepalives_interval().map(|interval| one.keepalives_interval(interval));
    all.get_keepalives_retries().map(|retries| one.keepalives_retries(retries));
    one.keepalives(all.get_keepalives())
        .keepalives_idle(all.get_keepalives_idle())
        .ssl_mode(all.get_ssl_mode())
        .ssl_negotiation(all.get_ssl_negotiation())
        .channel_binding(all.get_channel_binding())
        .target_session_attrs(all.get_target_session_attrs())
        .load_balance_hosts(all.get_load_balance_hosts());
    one
}
