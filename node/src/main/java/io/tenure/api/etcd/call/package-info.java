/** What a transport and the services share: etcd's methods, a call, its status codes and its errors. */
package io.tenure.api.etcd.call;
