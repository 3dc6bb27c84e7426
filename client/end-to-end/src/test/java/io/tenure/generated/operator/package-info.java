/** What an operator does to a cluster between the requests of its clients. */
package io.tenure.generated.operator;
