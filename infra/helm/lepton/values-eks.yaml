# Amazon EKS. These values follow the documents of AWS, and were not tried there.
# infra/docs/operate/kubernetes-clouds.md says what the cluster needs, and how to add IAM roles.

region:
  service:
    # With type LoadBalancer, the AWS Load Balancer Controller makes a private load balancer that passes TCP on.
    annotations:
      service.beta.kubernetes.io/aws-load-balancer-type: external
      service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: ip
      service.beta.kubernetes.io/aws-load-balancer-scheme: internal

tasks:
  # A gang member gets all EFA adapters of its node, and huge pages for them. A node that has none gives none.
  resources:
    limits: {vpc.amazonaws.com/efa: 32, hugepages-2Mi: 5120Mi}
