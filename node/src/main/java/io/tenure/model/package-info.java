/** The values that the stages of a replica exchange and publish. */
package io.tenure.model;
